package io.herald.commands.operator;

import io.herald.actors.snapshot.Service;
import io.herald.actors.snapshot.ServiceCondition;
import io.herald.allocator.allocation.Annotations;
import io.herald.kubernetes.access.Tree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads the state of spread addresses from speakers and Services. Pure. */
public final class SpreadStatus {
  private SpreadStatus() {}

  /** One node's share of an address; {@code percent} refers to new connections. */
  public record Share(String address, String node, long percent, long packets, long bytes) {
    private Share minus(int points) {
      return new Share(address, node, percent - points, packets, bytes);
    }
  }

  /** Returns the spread addresses for which the speaker's node may have connections. */
  public static List<Share> shares(SpeakerView view) {
    return view.document().spread().addresses().stream()
        .map(
            one -> new Share(one.address(), view.node(), one.percent(), one.packets(), one.bytes()))
        .toList();
  }

  /** Returns the shares of all nodes in the addresses of a Service. */
  public static List<Share> shares(Service service, Speakers speakers) {
    List<Share> all = speakers.answering().stream().flatMap(view -> shares(view).stream()).toList();
    return service.ingress().stream()
        .map(
            address ->
                all.stream().filter(one -> one.address().equals(address.toString())).toList())
        .flatMap(shares -> evenedOut(shares).stream())
        .toList();
  }

  /**
   * Makes the shares of one address add up to 100, since each speaker rounds its own. A difference
   * that rounding cannot explain is kept, because it means that a speaker is missing or behind.
   */
  static List<Share> evenedOut(List<Share> shares) {
    long excess = shares.stream().mapToLong(Share::percent).sum() - 100;
    List<Share> largest =
        shares.stream()
            .filter(one -> one.percent() > 0)
            .sorted(Comparator.comparingLong(Share::percent).reversed())
            .toList();
    if (2 * Math.abs(excess) > largest.size()) {
      return shares;
    }
    List<Share> corrected = largest.subList(0, (int) Math.abs(excess));
    return shares.stream()
        .map(one -> corrected.contains(one) ? one.minus(Long.signum(excess)) : one)
        .toList();
  }

  /** Returns why a Service that requests spreading is not spread. */
  public static Optional<String> fallback(Tree service) {
    return service.at("status").objects("conditions").stream()
        .filter(
            one ->
                one.text("type").equals(ServiceCondition.SPREAD)
                    && one.text("status").equals("False"))
        .map(one -> one.text("message"))
        .findFirst();
  }

  /** Returns why nodes get no share of a Service that is spread. */
  public static List<String> leftOut(Tree service) {
    return service.at("status").objects("conditions").stream()
        .filter(one -> one.text("type").equals(ServiceCondition.SPREAD))
        .flatMap(one -> Stream.of(one.text("message").split(ServiceCondition.LEFT_OUT)).skip(1))
        .toList();
  }

  /** Reports nodes that cannot spread, and Services that are not spread, grouped by cause. */
  public static List<Finding> findings(List<Tree> services, Speakers speakers) {
    List<Finding> findings = new ArrayList<>(RulesStatus.findings(services, speakers));
    for (SpeakerView view : speakers.answering()) {
      String problem = view.document().spread().problem();
      if (!problem.isEmpty()) {
        findings.add(
            Finding.warning(
                view.node(),
                "it cannot spread addresses: " + problem,
                "see docs/spreading.md for the requirements"));
      }
    }
    SortedMap<String, SortedSet<String>> byCause = new TreeMap<>();
    for (Tree service : services) {
      String name =
          service.at("metadata").text("namespace") + "/" + service.at("metadata").text("name");
      Stream.concat(
              fallback(service).stream().map(cause -> "not spread: " + cause),
              leftOut(service).stream().map(cause -> "a node is left out: " + cause))
          .forEach(cause -> byCause.computeIfAbsent(cause, unused -> new TreeSet<>()).add(name));
    }
    byCause.forEach(
        (cause, keys) ->
            findings.add(
                Finding.warning(
                    "Service "
                        + keys.first()
                        + (keys.size() > 1 ? " and " + (keys.size() - 1) + " more" : ""),
                    cause,
                    "remove the cause, or the annotation " + Annotations.SPREAD)));
    return findings;
  }
}
