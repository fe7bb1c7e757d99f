package io.herald.lab.bench.speakers;

import io.herald.lab.Lab;
import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.bench.Workload;
import io.herald.lab.node.Node;
import io.herald.lab.probe.HeldConnections;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An operator moves one address several times, and a client opens connections before each move.
 *
 * @param cut how many of those connections have broken at the end
 */
record Moves(int speakers, int moves, int connections, long cut) {
  private static final int MOVES = 3;

  /** The time in which every node gets the plan after a move, and changes its rules. */
  private static final Duration SETTLE = Duration.ofSeconds(3);

  static Moves measure(SpeakerLab speakers) {
    var lab = speakers.lab();
    var address = speakers.addresses().get(0);
    var held = new ArrayList<HeldConnections>();
    try {
      for (int move = 0; move < MOVES; move++) {
        held.add(HeldConnections.open(lab.clientHost(), address, Workload.TCP_PORT));
        int step = Math.max(1, speakers.size() / (MOVES + 1));
        int from = lab.nodes().indexOf(speakers.awaitAnnouncer(address));
        moveTo(speakers, lab.nodes().get((from + step) % speakers.size()));
      }
      long cut = held.stream().mapToLong(HeldConnections::cut).sum();
      for (var connections : held) {
        connections.close();
      }
      annotate(lab, "-");
      return new Moves(speakers.size(), MOVES, MOVES * HeldConnections.NUMBER, cut);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void moveTo(SpeakerLab speakers, Node node) {
    var address = speakers.addresses().get(0);
    var mac = Set.of(node.host().addresses().mac());
    annotate(speakers.lab(), "=" + node.name());
    Lab.poll(
        node + " to answer for " + address,
        speakers.timeout(),
        () ->
            Optional.ofNullable(Census.take(speakers).answers().get(address)).filter(mac::equals));
    speakers.clock().sleep(SETTLE);
  }

  private static void annotate(Lab lab, String change) {
    lab.kubectl("annotate", "--overwrite", "svc", "service-0", "herald.io/preferred-node" + change)
        .orThrow("kubectl annotate");
  }

  static String table(List<Moves> runs) {
    var table = new MarkdownTable("speakers", "moves", "connections", "cut");
    runs.forEach(run -> table.row(run.speakers, run.moves, run.connections, run.cut));
    return table.toString();
  }
}
