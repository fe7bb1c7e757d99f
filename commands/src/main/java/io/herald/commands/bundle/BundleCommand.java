package io.herald.commands.bundle;

import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.client.ClusterSubcommand;
import io.herald.commands.client.HeraldClient;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code herald bundle}: collects the data for a bug report in one archive. */
@Command(
    name = "bundle",
    description = {
      "Writes the speakers' state, metrics and logs, the objects that Herald uses, and versions"
          + " into one archive that you can attach to a bug report.",
      "",
      "The archive omits Secrets, passwords, values of environment variables, annotations of other"
          + " programs, e-mail addresses, and in logs the addresses of hosts that are neither nodes"
          + " nor Services. It contains names of Services, nodes and namespaces: check it"
          + " before you publish it."
    },
    exitCodeList = {"0:written", ClusterSubcommand.NO_ANSWER, Subcommand.INTERNAL_ERROR})
public final class BundleCommand extends ClusterSubcommand {

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "The archive to write. Default: herald-TIME.tar.gz.")
  private @Nullable Path file;

  @Override
  protected int run(HeraldClient client, ProgressLine progress) throws IOException {
    Instant now = Instant.now();
    String name = "herald-" + TIME.format(now);
    Path target = file == null ? Path.of(name + ".tar.gz") : file;
    Map<String, String> files = Bundle.gather(client, progress::update);
    try (OutputStream out = Files.newOutputStream(target);
        TarGz archive = new TarGz(out, now)) {
      for (Map.Entry<String, String> entry : files.entrySet()) {
        archive.add(name + "/" + entry.getKey(), entry.getValue());
      }
    } catch (IOException e) {
      throw new IOException(target + " cannot be written: " + e.getMessage(), e);
    }
    long size = (Files.size(target) + 1023) / 1024;
    printLine("%s: %s, %d KB".formatted(target, count(files.size(), "file"), size));
    return SUCCESS;
  }
}
