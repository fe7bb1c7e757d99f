package io.herald.commands.report;

import io.herald.model.net.IpAddress;
import io.herald.model.sessions.TakeoverHarm;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.state.PlanEntry;
import io.herald.model.state.StateDocument.SpeakerInfo;
import io.herald.view.Speakers;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says how soon addresses are taken over if their nodes fall silent, and why. */
public final class TakeoverNotes {
  private TakeoverNotes() {}

  /** Returns sentences that count the addresses of the whole cluster. */
  public static List<String> summary(Speakers speakers) {
    return byHarm(addresses(speakers)).entrySet().stream()
        .map(
            group -> {
              int count = group.getValue().size();
              String subject = count == 1 ? "1 address" : count + " addresses";
              return sentence(subject, group.getKey(), speakers.settings());
            })
        .toList();
  }

  /** Returns sentences that name these addresses. An address without a standby is left out. */
  public static List<String> explain(Collection<IpAddress> wanted, Speakers speakers) {
    Set<String> names = wanted.stream().map(IpAddress::toString).collect(Collectors.toSet());
    return byHarm(addresses(speakers).filter(entry -> names.contains(entry.address())))
        .entrySet()
        .stream()
        .map(
            group ->
                sentence(
                    String.join(" and ", group.getValue()), group.getKey(), speakers.settings()))
        .toList();
  }

  private static Stream<PlanEntry.Address> addresses(Speakers speakers) {
    return speakers.answering().stream()
        .map(view -> view.document().plan())
        .max(
            Comparator.comparingLong((PlanEntry plan) -> plan.version().term())
                .thenComparingLong(plan -> plan.version().sequence()))
        .stream()
        .flatMap(plan -> plan.assignments().stream());
  }

  private static Map<TakeoverHarm, Set<String>> byHarm(Stream<PlanEntry.Address> addresses) {
    Map<String, TakeoverHarm> labels =
        Stream.of(TakeoverHarm.values())
            .collect(Collectors.toMap(TakeoverHarm::label, harm -> harm));
    return addresses
        .filter(entry -> labels.containsKey(entry.takeover()))
        .collect(
            Collectors.groupingBy(
                entry -> labels.get(entry.takeover()),
                () -> new EnumMap<>(TakeoverHarm.class),
                Collectors.mapping(
                    PlanEntry.Address::address, Collectors.toCollection(TreeSet::new))));
  }

  static String sentence(String subject, TakeoverHarm harm, SpeakerInfo settings) {
    boolean explicit = settings.takeoverProofMillis() == 0;
    long millis =
        explicit || !harm.needsProof()
            ? settings.takeoverDelayMillis()
            : settings.takeoverProofMillis();
    String time =
        millis == 0
            ? "is immediate"
            : "waits %s s"
                .formatted(BigDecimal.valueOf(millis, 3).stripTrailingZeros().toPlainString());
    String effect =
        switch (harm) {
          case NO_CONNECTIONS -> "no session depends on the announcing node";
          case CONNECTIONS_SURVIVE -> "the node rules keep the open connections";
          case CUTS_TCP ->
              "it cuts TCP connections, which the standby cannot pass to the announcing node";
          case CUTS_SCTP -> "it cuts SCTP associations";
          case CUTS_UDP ->
              "it ends UDP flows, which are sessions unless the Service has the annotation "
                  + ServiceAnnotation.UDP_SESSIONS
                  + ": \"false\"";
          case CUTS_AFFINITY -> "clients with session affinity may get another pod";
          case UNKNOWN_PORTS -> "it may end sessions on ports that Herald does not know";
          case NO_OTHER_POD -> "no other node has a pod to offer";
        };
    return (explicit
            ? "A takeover of %s %s, as HERALD_LIVENESS_TAKEOVER_DELAY says, and %s."
            : "A takeover of %s %s, because %s.")
        .formatted(subject, time, effect);
  }
}
