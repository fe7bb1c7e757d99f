package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Caches for each address who answered the last ARP or NDP probe for it, until that result expires.
 * Not thread-safe; times are those of {@link System#nanoTime}.
 */
final class ProbeResultCache {

  private static final Duration TTL = Duration.ofSeconds(2);

  /**
   * How long a probe may be in progress before it is started again. Thousands of simultaneous
   * probes take a while, and repeating them would only add to the delay.
   */
  private static final Duration PENDING_TTL = Duration.ofSeconds(30);

  /**
   * How long the result "another speaker answers for the address" is valid. The time is short,
   * because clients get no replies if that speaker has stopped since. A waiting standby thus probes
   * twice a second.
   */
  private static final Duration SPEAKER_TTL = Duration.ofMillis(400);

  /**
   * How long the result "a foreign host has the address" is valid. Such a host rarely gives its
   * address up, so frequent probes would only be noise.
   */
  private static final Duration OTHER_HOST_TTL = Duration.ofSeconds(60);

  /**
   * How long probes must get only replies in a speaker's name before they are attributed to a
   * switch that answers from its cache. A live speaker that is probed also sends a request for the
   * address, which such a switch never does. Lost frames cannot explain missing requests for this
   * long.
   */
  private static final Duration PROXY_AFTER = Duration.ofSeconds(2);

  /**
   * The result of the last probe for an address.
   *
   * @param epoch the address's epoch in the plan at the time of the probe
   * @param proxySince since when the replies may have come from a switch's cache. Such replies have
   *     a speaker's MAC address, but come without the ARP or NDP request that a live speaker also
   *     sends when it is probed
   */
  private record Answer(LanProbeState result, long epoch, long at, Optional<Long> proxySince) {}

  private final Map<IpAddress, Answer> answers = new HashMap<>();

  /**
   * Stores the start or the result of an ARP or NDP probe for the address. Returns true if nothing
   * was stored for this address and epoch in the last {@link #TTL}.
   */
  boolean put(IpAddress address, LanProbeState result, long epoch, long now) {
    Optional<Answer> before =
        Optional.ofNullable(answers.get(address))
            .filter(last -> last.epoch() == epoch && now - last.at() < TTL.toNanos());
    Optional<Long> since = before.flatMap(Answer::proxySince);
    Optional<Long> proxySince =
        switch (result) {
          case PROXY -> since.or(() -> Optional.of(now));
          case PENDING -> since;
          case NOT_PROBED, NOBODY, SPEAKER, OTHER_HOST -> Optional.empty();
        };
    answers.put(address, new Answer(result, epoch, now, proxySince));
    return before.isEmpty();
  }

  /**
   * Returns the result of the last probe for the address, or {@link LanProbeState#NOT_PROBED} if it
   * has expired or the plan's {@code epoch} has changed since. Replies that may come from a
   * switch's cache count as a live speaker's until they have lasted for {@link #PROXY_AFTER}.
   */
  LanProbeState of(IpAddress address, long epoch, long now) {
    Answer last = answers.get(address);
    if (last == null || last.epoch() != epoch || now - last.at() > ttl(last.result()).toNanos()) {
      return LanProbeState.NOT_PROBED;
    }
    boolean mayLive =
        last.proxySince().filter(since -> now - since < PROXY_AFTER.toNanos()).isPresent();
    return last.result() == LanProbeState.PROXY && mayLive ? LanProbeState.SPEAKER : last.result();
  }

  /**
   * Returns whether a live speaker answered the last probe for the address, within the last {@link
   * #TTL}, and no speaker has failed since.
   */
  boolean hadSpeaker(IpAddress address, long now) {
    Answer last = answers.get(address);
    return last != null
        && last.result() == LanProbeState.SPEAKER
        && now - last.at() < TTL.toNanos();
  }

  private static Duration ttl(LanProbeState result) {
    return switch (result) {
      case OTHER_HOST -> OTHER_HOST_TTL;
      case SPEAKER, PROXY -> SPEAKER_TTL;
      case PENDING -> PENDING_TTL;
      case NOT_PROBED, NOBODY -> TTL;
    };
  }

  void remove(IpAddress address) {
    answers.remove(address);
  }

  /**
   * Discards all probe results that say that a speaker answered, because a speaker has just failed
   * and its addresses must be probed again. If the replies for an address seemed to come from a
   * switch's cache, the time at which that began is kept.
   */
  void invalidateSpeakers() {
    answers.replaceAll(
        (address, last) ->
            last.result() == LanProbeState.SPEAKER || last.result() == LanProbeState.PROXY
                ? new Answer(LanProbeState.NOT_PROBED, last.epoch(), last.at(), last.proxySince())
                : last);
  }
}
