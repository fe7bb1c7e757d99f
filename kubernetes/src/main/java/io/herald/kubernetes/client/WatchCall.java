package io.herald.kubernetes.client;

import java.io.IOException;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import okhttp3.Response;

/** A prepared watch request, which any thread can cancel. */
public final class WatchCall {
  private final OkHttpClient client;
  private final Call call;

  /** OkHttp's own flag is not enough, because timeouts cancel calls too. */
  private volatile boolean cancelled;

  WatchCall(OkHttpClient client, Call call) {
    this.client = client;
    this.call = call;
  }

  /** Ends the watch. The resulting error does not count against the server's reachability. */
  public void cancel() {
    cancelled = true;
    call.cancel();
  }

  boolean isCancelled() {
    return cancelled;
  }

  /** Returns the channel's client whose connection the request uses. */
  OkHttpClient client() {
    return client;
  }

  Response execute() throws IOException {
    return call.execute();
  }
}
