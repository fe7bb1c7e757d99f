package io.herald.commands.move;

import io.herald.commands.access.AccessException;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.report.SpreadShares;
import io.herald.kubernetes.watch.StoredCluster;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.SessionKind;
import io.herald.model.report.RingReport;
import io.herald.model.sessions.MoveEffects;
import io.herald.model.sessions.MoveEffects.Effect;
import io.herald.model.sessions.MoveEffects.Side;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.view.ReportedChecks;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Predicts what clients notice when addresses move. It collects the inputs of {@link MoveEffects}
 * from the speakers and the API server.
 */
final class MoveForecast {

  private final Speakers speakers;
  private final Plan plan;
  private final ReportedChecks checks;
  private final Map<ServiceKey, Service> services;
  private final Map<String, Set<String>> spreadByNode = new HashMap<>();

  private MoveForecast(Speakers speakers, Map<ServiceKey, Service> services) {
    this.speakers = speakers;
    this.services = services;
    plan = speakers.plan();
    checks = new ReportedChecks(speakers);
  }

  /** Reads the Services. If the user may not list them, the forecast says what is unknown. */
  static MoveForecast read(HeraldClient client, Speakers speakers) throws AccessException {
    Map<ServiceKey, Service> services = new HashMap<>();
    try {
      client.cluster().list("/api/v1/services").stream()
          .map(StoredCluster::service)
          .forEach(service -> services.put(service.key(), service));
    } catch (AccessException e) {
      if (!e.isUnauthorizedOrForbidden()) {
        throw e;
      }
    }
    return new MoveForecast(speakers, services);
  }

  /**
   * Returns the sentences that tell the user about the effects of moving these addresses, with one
   * for each kind of client.
   */
  String describe(Collection<IpAddress> addresses, Collection<Effect> effects) {
    Map<SessionKind, String> sentences = new EnumMap<>(SessionKind.class);
    effects.forEach(
        effect ->
            sentences.putIfAbsent(
                effect.kind(),
                Character.toUpperCase(effect.text().charAt(0)) + effect.text().substring(1) + "."));
    boolean tcp =
        addresses.stream()
            .flatMap(address -> plan.assignment(address).stream())
            .map(this::servicesOf)
            .anyMatch(MoveEffects::mayUseTcp);
    if (tcp || sentences.isEmpty()) {
      sentences.putIfAbsent(
          SessionKind.TCP,
          "Open TCP connections survive the move, unless their client has reused the port of a"
              + " connection that it never closed.");
    }
    return String.join(" ", sentences.values());
  }

  /**
   * Returns what the clients of these addresses notice if the addresses move to the node {@code
   * to}.
   */
  List<Effect> effects(List<IpAddress> addresses, String to) {
    return addresses.stream()
        .flatMap(address -> plan.assignment(address).stream())
        .filter(planned -> !planned.isOwnedBy(to))
        .flatMap(
            planned ->
                planned.owner().stream()
                    .flatMap(owner -> effects(planned, owner.node(), to).stream()))
        .toList();
  }

  private List<Effect> effects(Assignment planned, String from, String to) {
    return MoveEffects.of(
        servicesOf(planned),
        MoveEffects.Route.between(
            side(from),
            side(to),
            planned.formerOwners().stream().map(this::side).toList(),
            planned.address().family(),
            planned.candidate(to).map(Candidate::links).orElse(LinkSelection.ALL),
            isSpread(planned, from) && isSpread(planned, to)));
  }

  private List<Service> servicesOf(Assignment planned) {
    return planned.services().stream()
        .flatMap(key -> Stream.ofNullable(services.get(key)))
        .toList();
  }

  private Side side(String node) {
    List<RingReport> rings = new ArrayList<>();
    for (IpFamily family : IpFamily.values()) {
      speakers.on(node).stream()
          .flatMap(view -> view.document().rings().segments().stream())
          .filter(ring -> ring.family().equals(family.toString()))
          .forEach(ring -> rings.add(new RingReport(ring.link(), family, ring.nodes())));
    }
    return new Side(node, checks.dataPlane(node), rings, problem(node));
  }

  private boolean isSpread(Assignment planned, String node) {
    return spreadByNode
        .computeIfAbsent(node, this::spreadTo)
        .contains(planned.address().toString());
  }

  private Set<String> spreadTo(String node) {
    return speakers.on(node).stream()
        .flatMap(view -> SpreadShares.shares(view).stream())
        .filter(share -> share.percent() > 0)
        .map(SpreadShares.Share::address)
        .collect(Collectors.toSet());
  }

  private Optional<String> problem(String node) {
    return speakers
        .on(node)
        .filter(SpeakerView::answers)
        .map(view -> view.document().rings())
        .filter(rings -> !rings.enabled() || !rings.problem().isEmpty())
        .map(
            rings -> rings.enabled() ? Side.rulesFail(node, rings.problem()) : Side.rulesOff(node));
  }
}
