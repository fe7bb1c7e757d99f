package io.herald.datapath.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("io")
class DupModuleTest {
  @TempDir private Path proc;

  @ParameterizedTest
  @CsvSource({
    "dup,   No such file or directory, true",
    "dup,   a crash,                   false",
    "table, No such file or directory, false",
    "table, Operation not permitted,   false",
    "fib,   No such file or directory, false"
  })
  void module_isMissing_onlyIfNothingElseExplainsTheRefusal(
      String refused, String error, boolean missing) throws InterruptedException {
    assertThat(DupModule.isMissing(FakeNft.refusing(refused, error))).isEqualTo(missing);
  }

  @ParameterizedTest
  @CsvSource({
    "'# CONFIG_NFT_DUP_IPV4 is not set', selinuxfs, false",
    "CONFIG_NFT_DUP_IPV4=m,              ext4,      true",
    "'',                                 ext4,      false",
    "'',                                 selinuxfs, true"
  })
  void module_mayBeLoadable_ifItWasBuiltOrSelinuxMayRefuseIt(
      String config, String fileSystem, boolean loadable) throws IOException {
    Files.writeString(proc.resolve("filesystems"), fileSystem);
    if (!config.isEmpty()) {
      try (var file = new GZIPOutputStream(Files.newOutputStream(proc.resolve("config.gz")))) {
        file.write(config.getBytes(StandardCharsets.UTF_8));
      }
    }

    assertThat(DupModule.mayBeLoadable(proc)).isEqualTo(loadable);
  }
}
