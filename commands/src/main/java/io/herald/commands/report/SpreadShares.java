package io.herald.commands.report;

import io.herald.model.snapshot.Service;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.Comparator;
import java.util.List;

/**
 * Reads from the speakers' state how the traffic of each spread address is divided among the nodes.
 */
public final class SpreadShares {
  private SpreadShares() {}

  /**
   * One node's share of the traffic to a spread address.
   *
   * @param percent the percentage of new connections that go to the node
   */
  public record Share(String address, String node, long percent, long packets, long bytes) {
    private Share minus(int points) {
      return new Share(address, node, percent - points, packets, bytes);
    }
  }

  /** Returns one node's share of each spread address for which it may have connections. */
  public static List<Share> shares(SpeakerView view) {
    return view.document().spread().stream()
        .flatMap(spread -> spread.addresses().stream())
        .map(
            share ->
                new Share(
                    share.address(), view.node(), share.percent(), share.packets(), share.bytes()))
        .toList();
  }

  /** Returns every node's share of each spread address of a Service. */
  public static List<Share> shares(Service service, Speakers speakers) {
    List<Share> all = speakers.answering().stream().flatMap(view -> shares(view).stream()).toList();
    return service.ingress().stream()
        .map(
            address ->
                all.stream().filter(share -> share.address().equals(address.toString())).toList())
        .flatMap(shares -> evenedOut(shares).stream())
        .toList();
  }

  /**
   * Adjusts the percentages of one address so that they add up to 100, since each speaker rounds
   * its own. A difference that rounding cannot explain is left as it is, because it shows that a
   * speaker has not responded or has outdated shares.
   */
  static List<Share> evenedOut(List<Share> shares) {
    long excess = shares.stream().mapToLong(Share::percent).sum() - 100;
    List<Share> largest =
        shares.stream()
            .filter(share -> share.percent() > 0)
            .sorted(Comparator.comparingLong(Share::percent).reversed())
            .toList();
    if (2 * Math.abs(excess) > largest.size()) {
      return shares;
    }
    List<Share> corrected = largest.subList(0, (int) Math.abs(excess));
    return shares.stream()
        .map(share -> corrected.contains(share) ? share.minus(Long.signum(excess)) : share)
        .toList();
  }
}
