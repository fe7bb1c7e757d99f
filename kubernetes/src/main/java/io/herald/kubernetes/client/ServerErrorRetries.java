package io.herald.kubernetes.client;

import java.io.IOException;
import okhttp3.Interceptor;
import okhttp3.Response;

/**
 * Retries an idempotent request at once, at most twice, after a 5xx response without Retry-After.
 * Waiting would not help: when etcd has elected a new leader, pending requests fail with "leader
 * changed" at the very moment when a retry would succeed.
 */
final class ServerErrorRetries implements Interceptor {
  private static final int MAX_RETRIES = 2;

  @Override
  public Response intercept(Chain chain) throws IOException {
    Response response = chain.proceed(chain.request());
    for (int retry = 0; retry < MAX_RETRIES && isWorthRetrying(response); retry++) {
      response.close();
      response = chain.proceed(chain.request());
    }
    return response;
  }

  private static boolean isWorthRetrying(Response response) {
    return response.code() >= 500 && response.header("Retry-After") == null;
  }
}
