package io.herald.datapath.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KernelTest {

  @ParameterizedTest
  @CsvSource({"false, lacks the capability NET_ADMIN", "true, user namespace"})
  void refusedRules_areBlamedOnTheCapability_onlyIfItIsMissing(boolean mayList, String cause)
      throws InterruptedException {
    Nft nft =
        new Nft(
            (script, arguments) -> {
              if (mayList && script.isEmpty()) {
                return "";
              }
              throw new IOException("Operation not permitted");
            });

    assertThat(Kernel.problem(nft, "add table ip sample")).contains(cause);
  }
}
