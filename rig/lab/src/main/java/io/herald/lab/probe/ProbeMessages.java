package io.herald.lab.probe;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.jspecify.annotations.Nullable;

/** The messages between the lab and the probe process, one JSON object per line. */
final class ProbeMessages {
  static final ObjectMapper JSON =
      new ObjectMapper().setDefaultPropertyInclusion(JsonInclude.Include.NON_NULL);

  private ProbeMessages() {}

  /** The operations that the lab can request, each with its argument. */
  enum Operation {
    /** Replies when the process has warmed up. */
    HEARTBEAT,
    /** Starts a probe. The argument is a {@link ProbeSpec}. */
    START,
    /** Stops the probe that the request with this number started. */
    STOP,
    /** Waits for an answer to a probe. The argument is an {@link Awaited}. */
    AWAIT,
    /** Returns the send time of the latest lost request of the probe with this number. */
    LAST_LOST,
    /**
     * Returns the hosts that answered for an address since a given time. The argument is a {@link
     * Period}.
     */
    ANSWERS,
    /** Returns the first claim of each address by each MAC address since the given time. */
    FIRST_CLAIMS,
    /** Queries many addresses until each is answered. The argument is a {@link RollCall}. */
    ROLL_CALL
  }

  /**
   * A request.
   *
   * @param id the request's number, which the reply repeats
   */
  record Request(long id, Operation operation, JsonNode argument) {
    <T> T argument(Class<T> type) {
      return JSON.convertValue(argument, type);
    }
  }

  /**
   * An answer to wait for.
   *
   * @param probe the number of the request that started the probe
   * @param since the earliest time at which an answer counts, as {@link System#nanoTime()}
   * @param limitMillis how long to wait
   */
  record Awaited(long probe, long since, long limitMillis) {}

  /**
   * A period in which an address was queried.
   *
   * @param since the start of the period, as {@link System#nanoTime()}
   * @param pauseMillis see {@link AnswerTimeline#report}
   */
  record Period(String address, long since, long pauseMillis) {}

  /**
   * A reply.
   *
   * @param id the request's number
   * @param result the result, if the request succeeded
   * @param error the error, if the request failed
   */
  record Reply(long id, @Nullable JsonNode result, @Nullable String error) {
    <T> T result(Class<T> type) {
      return JSON.convertValue(result, type);
    }
  }
}
