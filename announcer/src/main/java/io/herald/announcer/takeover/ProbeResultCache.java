package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Caches valid results of LAN probes. Not thread-safe; times are {@link System#nanoTime}. */
final class ProbeResultCache {

  private static final Duration TTL = Duration.ofSeconds(2);

  /** Thousands of probes at once take a while, and repeating them would only add to the delay. */
  private static final Duration PENDING_TTL = Duration.ofSeconds(30);

  /** This is short, because nobody answers clients if that speaker has stopped. */
  private static final Duration SPEAKER_TTL = Duration.ofMillis(400);

  /** A foreign host keeps its address for longer, so frequent probes would only be noise. */
  private static final Duration OTHER_HOST_TTL = Duration.ofSeconds(60);

  /**
   * A live speaker also sends a request for the address whenever it is probed. If only replies
   * arrive for this long, which lost frames cannot explain, they come from a proxy.
   */
  private static final Duration PROXY_AFTER = Duration.ofSeconds(2);

  /**
   * The last result.
   *
   * @param epoch the plan's epoch at the time of the probe
   * @param proxySince since when there have been only replies and no requests
   */
  private record Answer(WireProbe result, long epoch, long at, Optional<Long> proxySince) {}

  private final Map<IpAddress, Answer> answers = new HashMap<>();

  /** Stores a result, and returns whether there was no recent one. */
  boolean put(IpAddress address, WireProbe result, long epoch, long now) {
    Optional<Answer> before =
        Optional.ofNullable(answers.get(address))
            .filter(last -> last.epoch() == epoch && now - last.at() < TTL.toNanos());
    Optional<Long> since = before.flatMap(Answer::proxySince);
    Optional<Long> proxySince =
        switch (result) {
          case PROXY -> since.or(() -> Optional.of(now));
          case ASKED -> since;
          case NOT_ASKED, NOBODY, SPEAKER, OTHER_HOST -> Optional.empty();
        };
    answers.put(address, new Answer(result, epoch, now, proxySince));
    return before.isEmpty();
  }

  /** The answer that is valid at {@code now}, under the plan's {@code epoch} for the address. */
  WireProbe of(IpAddress address, long epoch, long now) {
    Answer last = answers.get(address);
    if (last == null || last.epoch() != epoch || now - last.at() > ttl(last.result()).toNanos()) {
      return WireProbe.NOT_ASKED;
    }
    boolean mayLive =
        last.proxySince().filter(since -> now - since < PROXY_AFTER.toNanos()).isPresent();
    return last.result() == WireProbe.PROXY && mayLive ? WireProbe.SPEAKER : last.result();
  }

  /** Returns whether a live speaker answered the last probe recently and none has failed since. */
  boolean hadSpeaker(IpAddress address, long now) {
    Answer last = answers.get(address);
    return last != null && last.result() == WireProbe.SPEAKER && now - last.at() < TTL.toNanos();
  }

  private static Duration ttl(WireProbe result) {
    return switch (result) {
      case OTHER_HOST -> OTHER_HOST_TTL;
      case SPEAKER, PROXY -> SPEAKER_TTL;
      case ASKED -> PENDING_TTL;
      case NOT_ASKED, NOBODY -> TTL;
    };
  }

  void remove(IpAddress address) {
    answers.remove(address);
  }

  /**
   * Invalidates the results that name a speaker, because a speaker has failed. The time until
   * replies count as a proxy's keeps running.
   */
  void invalidateSpeakers() {
    answers.replaceAll(
        (address, last) ->
            last.result() == WireProbe.SPEAKER || last.result() == WireProbe.PROXY
                ? new Answer(WireProbe.NOT_ASKED, last.epoch(), last.at(), last.proxySince())
                : last);
  }

  void retain(Collection<IpAddress> addresses) {
    answers.keySet().retainAll(addresses);
  }
}
