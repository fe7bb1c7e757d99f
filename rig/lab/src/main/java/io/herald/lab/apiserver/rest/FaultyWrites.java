package io.herald.lab.apiserver.rest;

import io.herald.lab.apiserver.faults.WriteFault;
import io.herald.lab.apiserver.json.Json;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Applies a {@link WriteFault} to a request. */
final class FaultyWrites {
  private FaultyWrites() {}

  /** Runs {@code write} as the fault says. Like a real server, it honors the request's timeout. */
  static CompletionStage<Reply> handle(
      WriteFault fault, ApiRequest request, Supplier<CompletionStage<Reply>> write) {
    if (fault.equals(WriteFault.NONE)) {
      return write.get();
    }
    String timeout = request.parameter("timeout");
    if (timeout.matches("\\d+ms")) {
      var limit = Duration.ofMillis(Long.parseLong(timeout.replace("ms", "")));
      if (fault.delay().compareTo(limit) >= 0) {
        return after(limit).thenCompose(unused -> failure(504, "the request timed out"));
      }
    }
    return after(fault.delay())
        .thenCompose(
            unused ->
                switch (fault.outcome()) {
                  case APPLIED -> write.get();
                  case REFUSED -> failure(500, "failed calling webhook \"policy.example.org\"");
                  case REQUEST_LOST -> new CompletableFuture<Reply>();
                  case RESPONSE_LOST -> write.get().thenCompose(lost -> new CompletableFuture<>());
                });
  }

  private static CompletableFuture<Void> after(Duration delay) {
    return CompletableFuture.runAsync(
        () -> {}, CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS));
  }

  private static CompletionStage<Reply> failure(int code, String message) {
    return CompletableFuture.completedFuture(
        Reply.json(
            code, Json.object().put("kind", "Status").put("code", code).put("message", message)));
  }
}
