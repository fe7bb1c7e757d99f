package io.herald.announcer.takeover;

import io.herald.actors.net.IpAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What the LAN answered when it was asked who has an address, as long as the answer is valid. Not
 * thread-safe; all times are of {@link System#nanoTime}.
 */
final class LanAnswers {

  private static final Duration VALID = Duration.ofSeconds(2);

  /**
   * Every question gets an answer, but thousands at once take their time, and asking again would
   * only make it longer.
   */
  private static final Duration ASKED_VALID = Duration.ofSeconds(30);

  /** Asked again soon: if the speaker has stopped, nobody answers clients. */
  private static final Duration SPEAKER_VALID = Duration.ofMillis(400);

  /** Another host keeps the address for longer; asking every other second would be noise. */
  private static final Duration OTHER_HOST_VALID = Duration.ofSeconds(60);

  /**
   * A living speaker also asks for the address itself whenever it is probed. If only answers come
   * for this long, which late or lost frames do not explain, they are a proxy's.
   */
  private static final Duration PROXY_AFTER = Duration.ofSeconds(2);

  /**
   * The last answer.
   *
   * @param epoch of the plan when the question was asked
   * @param proxySince since when there have only been answers
   */
  private record Answer(WireProbe said, long epoch, long at, Optional<Long> proxySince) {}

  private final Map<IpAddress, Answer> answers = new HashMap<>();

  /** Returns whether the LAN was not asked a moment ago. */
  boolean put(IpAddress address, WireProbe said, long epoch, long now) {
    Optional<Answer> before =
        Optional.ofNullable(answers.get(address))
            .filter(last -> last.epoch() == epoch && now - last.at() < VALID.toNanos());
    Optional<Long> since = before.flatMap(Answer::proxySince);
    Optional<Long> proxySince =
        switch (said) {
          case PROXY -> since.or(() -> Optional.of(now));
          case ASKED -> since;
          case NOT_ASKED, NOBODY, SPEAKER, OTHER_HOST -> Optional.empty();
        };
    answers.put(address, new Answer(said, epoch, now, proxySince));
    return before.isEmpty();
  }

  /** The answer that is valid at {@code now}, under the plan's {@code epoch} for the address. */
  WireProbe of(IpAddress address, long epoch, long now) {
    Answer last = answers.get(address);
    if (last == null || last.epoch() != epoch || now - last.at() > valid(last.said()).toNanos()) {
      return WireProbe.NOT_ASKED;
    }
    boolean mayLive =
        last.proxySince().filter(since -> now - since < PROXY_AFTER.toNanos()).isPresent();
    return last.said() == WireProbe.PROXY && mayLive ? WireProbe.SPEAKER : last.said();
  }

  /** Whether a living speaker answered the last question, a moment ago, and none is gone since. */
  boolean hadSpeaker(IpAddress address, long now) {
    Answer last = answers.get(address);
    return last != null && last.said() == WireProbe.SPEAKER && now - last.at() < VALID.toNanos();
  }

  private static Duration valid(WireProbe said) {
    return switch (said) {
      case OTHER_HOST -> OTHER_HOST_VALID;
      case SPEAKER, PROXY -> SPEAKER_VALID;
      case ASKED -> ASKED_VALID;
      case NOT_ASKED, NOBODY -> VALID;
    };
  }

  void remove(IpAddress address) {
    answers.remove(address);
  }

  /**
   * A speaker is gone, and may have been the one that answered. The time until answers count as a
   * proxy's goes on.
   */
  void askForSpeakersAgain() {
    answers.replaceAll(
        (address, last) ->
            last.said() == WireProbe.SPEAKER || last.said() == WireProbe.PROXY
                ? new Answer(WireProbe.NOT_ASKED, last.epoch(), last.at(), last.proxySince())
                : last);
  }

  void retain(Collection<IpAddress> addresses) {
    answers.keySet().retainAll(addresses);
  }
}
