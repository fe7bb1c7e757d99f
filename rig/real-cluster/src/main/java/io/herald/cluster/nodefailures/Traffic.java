package io.herald.cluster.nodefailures;

import io.herald.lab.node.Node;
import io.herald.lab.probe.AnswerReport.Stretch;
import io.herald.lab.probe.Client;
import io.herald.lab.probe.Client.RunningProbe;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** New connections and ARP or NDP requests from the client to every {@link Target}. */
final class Traffic {
  private static final int REQUEST_MILLIS = 100;
  private static final int NEIGHBOR_MILLIS = 50;

  private final Client client;
  private final String ownerMac;
  private final List<RunningProbe> requests;
  private final List<RunningProbe> neighbors;

  /**
   * What the client saw of one address. Times are seconds since the fault.
   *
   * @param lastLost when the last lost request was sent; null if none was lost
   * @param moved when another node first answered for the address; null if none did
   */
  record Seen(
      Target target, int sent, int lost, @Nullable Double lastLost, @Nullable Double moved) {}

  /**
   * Starts the traffic.
   *
   * @param owner the node that announces the addresses
   * @param connects whether to open connections too
   */
  Traffic(Client client, Node owner, boolean connects) {
    this.client = client;
    ownerMac = owner.host().addresses().mac();
    requests =
        Target.addresses().stream()
            .filter(to -> connects)
            .map(to -> client.start(ProbeSpec.tcp(to, Target.WEB_PORT).every(REQUEST_MILLIS)))
            .toList();
    neighbors =
        Target.addresses().stream()
            .map(to -> client.start(ProbeSpec.neighbor(to).every(NEIGHBOR_MILLIS)))
            .toList();
  }

  /** Whether no request was lost during the last {@code period}. */
  boolean wasFineFor(Duration period) {
    long since = System.nanoTime() - period.toNanos();
    return requests.stream().noneMatch(probe -> probe.lostSince(since));
  }

  /** Whether another node has answered for every address since a {@link System#nanoTime()}. */
  boolean allMovedSince(long since) {
    return Stream.of(Target.values()).allMatch(target -> moved(target, since).isPresent());
  }

  /**
   * Stops the traffic, and returns what the client saw since the fault at this {@link
   * System#nanoTime()}.
   */
  List<Seen> stop(long since) {
    // The probes stop in parallel, because stopping one can take up to its timeout, during which
    // the others would keep sending.
    Stream.concat(requests.stream(), neighbors.stream())
        .map(probe -> CompletableFuture.runAsync(probe::stop, task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
    return Stream.of(Target.values()).map(target -> seen(target, since)).toList();
  }

  private Seen seen(Target target, long since) {
    var moved = moved(target, since);
    Double movedAfter = moved.isPresent() ? moved.getAsDouble() : null;
    if (requests.isEmpty()) {
      return new Seen(target, 0, 0, null, movedAfter);
    }
    var result = requests.get(target.ordinal()).stop();
    return new Seen(
        target,
        result.sent(),
        result.lost(),
        result.lost() == 0 ? null : Math.max(0, (result.lastLost() - since) / 1e9),
        movedAfter);
  }

  /** A stand-in answers with the owner's MAC address, so it does not count. */
  private OptionalDouble moved(Target target, long since) {
    return client.answers(target.address(), since).stretches().stream()
        .filter(stretch -> !stretch.mac().equals(ownerMac))
        .mapToLong(Stretch::from)
        .mapToDouble(from -> (from - since) / 1e9)
        .min();
  }
}
