package io.herald.commands.move;

import io.herald.commands.report.SpreadShares;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.report.RingReport;
import io.herald.speaker.status.SpeakerView;
import io.herald.speaker.status.Speakers;
import java.util.List;
import java.util.Optional;

/**
 * Predicts whether open TCP connections survive when an address moves. They do if the new owner has
 * verified that it can forward their packets to the old one, or if the address is spread over both
 * nodes.
 */
public final class MoveForecast {

  private final Speakers speakers;
  private final Plan plan;

  public MoveForecast(Speakers speakers) {
    this.speakers = speakers;
    plan = speakers.plan();
  }

  /**
   * Returns the sentence that tells the user whether connections survive a move, given the result
   * of {@link #whyConnectionsBreak}.
   */
  public static String describe(Optional<String> reason) {
    return reason
        .map(why -> "Moving cuts the open connections: " + why + ".")
        .orElse("Open TCP connections survive the move.");
  }

  /**
   * Returns why moving these addresses to the node {@code to} would break their open connections,
   * or empty if the connections survive.
   */
  public Optional<String> whyConnectionsBreak(List<IpAddress> addresses, String to) {
    return addresses.stream()
        .flatMap(address -> plan.assignment(address).stream())
        .flatMap(
            planned ->
                planned
                    .owner()
                    .flatMap(owner -> whyConnectionsBreak(planned, owner.node(), to))
                    .stream())
        .findFirst();
  }

  private Optional<String> whyConnectionsBreak(Assignment planned, String from, String to) {
    if (from.equals(to)
        || canForward(planned, from, to)
        || (isSpread(planned, from) && isSpread(planned, to))) {
      return Optional.empty();
    }
    return Optional.of(
        problem(to)
            .or(() -> problem(from))
            .orElse(
                "%s has not verified that it can forward packets to %s (docs/failover.md)"
                    .formatted(to, from)));
  }

  private boolean canForward(Assignment planned, String from, String to) {
    LinkSelection links = planned.candidate(to).map(Candidate::links).orElse(LinkSelection.ALL);
    IpFamily family = planned.address().family();
    List<RingReport> rings =
        speakers.on(to).stream()
            .flatMap(view -> view.document().rings().segments().stream())
            .filter(ring -> ring.family().equals(family.toString()))
            .map(ring -> new RingReport(ring.link(), family, ring.nodes()))
            .toList();
    return RingReport.allReach(rings, links, family, from);
  }

  private boolean isSpread(Assignment planned, String node) {
    return speakers.on(node).stream()
        .flatMap(view -> SpreadShares.shares(view).stream())
        .anyMatch(
            share -> share.percent() > 0 && share.address().equals(planned.address().toString()));
  }

  private Optional<String> problem(String node) {
    return speakers
        .on(node)
        .filter(SpeakerView::answers)
        .map(view -> view.document().rings())
        .filter(rings -> !rings.enabled() || !rings.problem().isEmpty())
        .map(
            rings ->
                rings.enabled()
                    ? "the node rules do not work on %s: %s".formatted(node, rings.problem())
                    : "the node rules are off on %s, or its speaker is of an earlier release"
                        .formatted(node));
  }
}
