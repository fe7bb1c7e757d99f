package io.herald.placement.owners;

import io.herald.model.api.Move;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.report.CarrierLoss;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The causes of a move that say only what other nodes have seen. The former owner may know better,
 * and reports that when it is back.
 */
public final class MoveCauses {
  static final String SILENT = "which stopped responding";
  static final String INELIGIBLE = "which may not announce it any more";
  static final String NO_SPEAKER = "which has no live speaker";

  /** How much the clocks of two nodes may differ. */
  private static final Duration SKEW = Duration.ofSeconds(2);

  /**
   * How long after a brief loss of carrier the allocator may record the move, if it has had to move
   * too.
   */
  private static final Duration RECORDING_DELAY = Duration.ofSeconds(20);

  private MoveCauses() {}

  /**
   * Returns the move with a lost carrier as its cause, if the former owner's report shows one at
   * that time.
   */
  public static Move explained(Move move, IpAddress address, SpeakerReport former) {
    Optional<String> vague =
        Stream.of(SILENT, INELIGIBLE, NO_SPEAKER).filter(move.reason()::contains).findFirst();
    return former
        .carrierLoss()
        .filter(loss -> vague.isPresent() && isDuring(loss, move))
        .filter(
            loss ->
                former.links().stream()
                    .anyMatch(
                        link -> link.name().equals(loss.link()) && matters(link, address, former)))
        .map(
            loss ->
                new Move(
                    move.from(),
                    move.to(),
                    move.at(),
                    move.reason()
                        .replace(
                            vague.orElseThrow(), "which had lost the carrier on " + loss.link())))
        .orElse(move);
  }

  private static boolean isDuring(CarrierLoss loss, Move move) {
    return !move.at().isBefore(loss.from().minus(SKEW))
        && !move.at().isAfter(loss.until().plus(RECORDING_DELAY));
  }

  /** Returns whether an interface carries the address or the node's heartbeats. */
  private static boolean matters(Link link, IpAddress address, SpeakerReport speaker) {
    return link.isOnLink(address)
        || IpAddress.tryParse(speaker.memberId().host()).filter(link::isOnLink).isPresent();
  }
}
