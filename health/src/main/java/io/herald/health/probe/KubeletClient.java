package io.herald.health.probe;

import io.herald.health.liveness.KubeletResult;
import io.herald.model.report.SpeakerReport;
import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Probes kubelets over TCP. Each probe has a short-lived thread, since probes are rare. */
public final class KubeletClient implements KubeletProbes {

  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(400);
  private static final Duration TLS_TIMEOUT = Duration.ofSeconds(1);

  private interface Probe {
    TcpProbe.Result of(InetSocketAddress kubelet) throws IOException;
  }

  private final InetAddress local;

  public KubeletClient(InetAddress local) {
    this.local = local;
  }

  @Override
  public CompletionStage<Boolean> listens(SpeakerReport node) {
    return run(
            node.memberId().host(),
            kubelet -> TcpProbe.connect(local, List.of(kubelet), CONNECT_TIMEOUT))
        .thenApply(TcpProbe.Result.ACCEPTED::equals);
  }

  @Override
  public CompletionStage<KubeletResult> probe(SpeakerReport node) {
    return probe(node.memberId().host());
  }

  /**
   * Attempts a TLS handshake with the kubelet at the IP address {@code host}. That node need not
   * run a speaker.
   */
  public CompletionStage<KubeletResult> probe(String host) {
    return run(host, kubelet -> TcpProbe.tls(local, kubelet, TLS_TIMEOUT))
        .thenApply(
            result ->
                switch (result) {
                  case ANSWERED -> KubeletResult.ANSWERS;
                  case ACCEPTED -> KubeletResult.HANGS;
                  case REFUSED -> KubeletResult.STOPPED;
                  case NONE -> KubeletResult.UNREACHABLE;
                });
  }

  private static CompletionStage<TcpProbe.Result> run(String host, Probe probe) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return probe.of(new InetSocketAddress(host, TcpProbe.KUBELET_PORT));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        task -> Threads.start("herald-kubelet", task));
  }
}
