package io.herald.kubernetes.client;

import java.io.IOException;
import java.time.Instant;
import okhttp3.Interceptor;
import okhttp3.Response;

/**
 * Remembers two facts from the API server's latest response: the time in its Date header, and
 * whether it rejected the credentials (401). Thread-safe.
 */
public final class LastResponse implements Interceptor {

  private static final int UNAUTHORIZED = 401;

  private final ServerClock clock = new ServerClock();
  private volatile boolean unauthorized;

  @Override
  public Response intercept(Chain chain) throws IOException {
    Response response = chain.proceed(chain.request());
    unauthorized = response.code() == UNAUTHORIZED;
    Instant date = response.headers().getInstant("Date");
    if (date != null) {
      clock.set(date);
    }
    return response;
  }

  /** Returns the API server's time, or this machine's if the server has not responded yet. */
  public Instant serverTime() {
    return clock.now();
  }

  /**
   * Returns whether the server has rejected the credentials, which is not the same as a missing
   * permission.
   */
  public boolean wasUnauthorized() {
    return unauthorized;
  }
}
