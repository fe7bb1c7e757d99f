package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.ResponseBody;
import org.junit.jupiter.api.Test;

class LastResponseTest {

  private final LastResponse last = new LastResponse();

  /** Answers a request from an interceptor, so that nothing is sent. */
  private void respond(int code) throws IOException {
    new OkHttpClient.Builder()
        .addInterceptor(last)
        .addInterceptor(
            chain ->
                new Response.Builder()
                    .request(chain.request())
                    .protocol(Protocol.HTTP_2)
                    .code(code)
                    .message("")
                    .header("Date", "Thu, 31 Jan 2030 12:00:00 GMT")
                    .body(ResponseBody.create(new byte[0], null))
                    .build())
        .build()
        .newCall(new Request.Builder().url("http://127.0.0.1/").build())
        .execute()
        .close();
  }

  @Test
  void serverTime_isThatOfTheResponse() throws IOException {
    respond(200);

    assertThat(last.serverTime())
        .isBetween(Instant.parse("2030-01-31T12:00:00Z"), Instant.parse("2030-01-31T12:01:00Z"));
  }

  @Test
  void rejectedToken_isNotAMissingPermission() throws IOException {
    respond(401);
    assertThat(last.wasUnauthorized()).isTrue();

    respond(403);
    assertThat(last.wasUnauthorized()).isFalse();
  }
}
