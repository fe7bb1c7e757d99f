package io.herald.kubernetes.client;

import java.io.IOException;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import okhttp3.Response;

/** A prepared watch request, which any thread can cancel. */
public final class WatchCall {
  private final OkHttpClient client;
  private final Call call;

  /**
   * True once {@link #cancel} was called. OkHttp's own flag cannot show that, because a timeout
   * sets it too.
   */
  private volatile boolean cancelled;

  WatchCall(OkHttpClient client, Call call) {
    this.client = client;
    this.call = call;
  }

  /**
   * Aborts the watch request. The resulting I/O error does not count as a failure to reach the
   * server.
   */
  public void cancel() {
    cancelled = true;
    call.cancel();
  }

  boolean isCancelled() {
    return cancelled;
  }

  /**
   * Returns the HTTP client that sends this request, so that {@link Channel#abandon} can tell
   * whether the request's connection has already been replaced.
   */
  OkHttpClient client() {
    return client;
  }

  Response execute() throws IOException {
    return call.execute();
  }
}
