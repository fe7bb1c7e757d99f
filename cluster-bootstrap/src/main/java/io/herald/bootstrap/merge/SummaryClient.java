package io.herald.bootstrap.merge;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.model.net.Hosts;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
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

  private static final long REQUEST_TIMEOUT_MILLIS = 2000;

  /** The size limit of a cluster summary, which is enough for about 10,000 members. */
  private static final long MAX_RESPONSE_BYTES = 1 << 20;

  private static final int NONCE_BYTES = 16;
  private static final Pattern NONCE_FORMAT = Pattern.compile("[0-9a-f]{" + 2 * NONCE_BYTES + "}");

  private final ActorSystem<?> system;
  private final int port;
  private final SpeakerKeys keys;
  private final SecureRandom random = new SecureRandom();

  SummaryClient(ActorSystem<?> system, int port, SpeakerKeys keys) {
    this.system = system;
    this.port = port;
    this.keys = keys;
  }

  /**
   * Requests the cluster summary of the speaker at {@code host}. The result fails unless a valid
   * response arrives within two seconds.
   */
  CompletionStage<ClusterSummary> ask(String host) {
    byte[] bytes = new byte[NONCE_BYTES];
    random.nextBytes(bytes);
    var nonce = HexFormat.of().formatHex(bytes);
    var request =
        HttpRequest.GET("http://" + Hosts.inUrl(host) + ":" + port + "/herald/cluster")
            .addHeader(RawHeader.create(NONCE, nonce));
    return Http.get(system)
        .singleRequest(request)
        .thenCompose(answer -> read(answer, nonce))
        .toCompletableFuture()
        .orTimeout(REQUEST_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Returns whether {@code text} is a nonce of exactly 32 hexadecimal digits. A speaker signs the
   * nonce followed by its response, so a longer nonce would let a client add its own text to the
   * signed response.
   */
  public static boolean isNonce(String text) {
    return NONCE_FORMAT.matcher(text).matches();
  }

  private CompletionStage<ClusterSummary> read(HttpResponse response, String nonce) {
    if (response.status().isFailure()) {
      response.discardEntityBytes(system);
      return CompletableFuture.failedFuture(
          new IllegalStateException("answered " + response.status()));
    }
    var signature = response.getHeader(SIGNATURE).map(HttpHeader::value).orElse("");
    return response
        .entity()
        .withSizeLimit(MAX_RESPONSE_BYTES)
        .toStrict(REQUEST_TIMEOUT_MILLIS, system)
        .thenApply(
            entity -> {
              var body = entity.getData().utf8String();
              if (!isFromSpeaker(nonce + body, signature)) {
                throw new IllegalStateException("the answer is not signed by a speaker's key");
              }
              return SummaryFormat.read(body);
            });
  }

  private boolean isFromSpeaker(String signed, String signature) {
    return !keys.areUsed()
        || keys.accepted().stream().anyMatch(key -> key.verifies(signed, signature));
  }
}
