package io.herald.lab.cli;

import io.herald.lab.network.LabDirectory;
import io.herald.lab.network.LabException;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The running lab that a subcommand targets. */
public final class RunningLab {
  @Option(
      names = "--lab",
      paramLabel = "ID",
      description = "which one, if several run: the four digits that it began with")
  private @Nullable String id;

  Path folder() {
    // The lab of a demo or a test does not accept commands.
    var running =
        LabDirectory.running().stream()
            .filter(folder -> Files.exists(ControlServer.socket(folder)))
            .toList();
    var chosen =
        running.stream()
            .filter(folder -> id == null || folder.getFileName().toString().equals(id))
            .toList();
    if (chosen.size() == 1) {
      return chosen.get(0);
    }
    var ids =
        running.stream().map(f -> f.getFileName().toString()).collect(Collectors.joining(", "));
    throw new LabException(
        running.isEmpty()
            ? "no lab and no cluster is running: start one with bin/lab or bin/cluster"
            : "say which lab by --lab ID; running: " + ids);
  }

  /**
   * Sends a command to the lab.
   *
   * @return the lab's reply
   * @throws LabException if the lab rejects the command; the message gives the reason
   */
  public String order(String... words) {
    var folder = folder();
    try (var connection =
        SocketChannel.open(UnixDomainSocketAddress.of(ControlServer.socket(folder)))) {
      var out = Channels.newWriter(connection, StandardCharsets.UTF_8);
      out.write(ControlServer.JSON.writeValueAsString(List.of(words)) + "\n");
      out.flush();
      var in = new BufferedReader(Channels.newReader(connection, StandardCharsets.UTF_8));
      var line = in.readLine();
      if (line == null) {
        throw new LabException("lab " + folder.getFileName() + " gives no answer");
      }
      var reply = ControlServer.JSON.readValue(line, ControlServer.Reply.class);
      if (!reply.done()) {
        throw new LabException(reply.text());
      }
      return reply.text();
    } catch (IOException e) {
      throw new LabException("lab " + folder.getFileName() + " takes no orders", e);
    }
  }
}
