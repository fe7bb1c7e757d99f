package io.herald.bootstrap.merge;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import io.herald.bootstrap.connections.PeerHttpClient;
import io.herald.bootstrap.keys.SpeakerKeys;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * Requests another speaker's {@link ClusterSummary} from its management port. The response can make
 * this speaker change clusters, so it must not be forged or replayed. If encryption is on, the
 * other speaker therefore signs it together with a nonce from the request.
 */
public final class SummaryClient {
  /**
   * The request header with a random nonce, which the other speaker signs together with its
   * response.
   */
  public static final String NONCE = "Herald-Nonce";

  /** The response header with the signature of the request's nonce and the response's body. */
  public static final String SIGNATURE = "Herald-Signature";

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The size limit of a response, which is enough for about 1,000 members. It is small because any
   * host that requests this speaker's summary is asked for its own.
   */
  private static final long MAX_RESPONSE_BYTES = 96 << 10;

  private static final int NONCE_BYTES = 16;
  private static final Pattern NONCE_FORMAT = Pattern.compile("[0-9a-f]{" + 2 * NONCE_BYTES + "}");

  private final PeerHttpClient http;
  private final SpeakerKeys keys;
  private final SecureRandom random = new SecureRandom();

  SummaryClient(ActorSystem<?> system, int port, SpeakerKeys keys) {
    this.http =
        new PeerHttpClient(system.classicSystem(), port, REQUEST_TIMEOUT, Set.of(SIGNATURE));
    this.keys = keys;
  }

  /**
   * Requests the cluster summary of the speaker at {@code host}. The result fails unless a valid
   * response arrives within {@link #REQUEST_TIMEOUT}.
   */
  CompletionStage<ClusterSummary> ask(String host) {
    byte[] bytes = new byte[NONCE_BYTES];
    random.nextBytes(bytes);
    var nonce = HexFormat.of().formatHex(bytes);
    var request = HttpRequest.GET("/herald/cluster").addHeader(RawHeader.create(NONCE, nonce));
    return http.send(host, request, new AtomicLong(MAX_RESPONSE_BYTES))
        .thenApply(response -> read(response, nonce));
  }

  /**
   * Returns whether {@code text} is a nonce: exactly {@link #NONCE_BYTES} bytes in hexadecimal. A
   * speaker signs the nonce followed by its response, so a longer nonce would let a client add its
   * own text to the signed response.
   */
  public static boolean isNonce(String text) {
    return NONCE_FORMAT.matcher(text).matches();
  }

  private ClusterSummary read(PeerHttpClient.Response response, String nonce) {
    if (response.message().status().isFailure()) {
      throw new IllegalStateException("answered " + response.message().status());
    }
    if (!isFromSpeaker(nonce + response.body(), response.header(SIGNATURE))) {
      throw new IllegalStateException("the answer is not signed by a speaker's key");
    }
    return SummaryFormat.read(response.body());
  }

  private boolean isFromSpeaker(String signed, String signature) {
    return !keys.areUsed()
        || keys.accepted().stream().anyMatch(key -> key.verifies(signed, signature));
  }
}
