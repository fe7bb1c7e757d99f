package io.herald.health.probe;

import io.herald.health.liveness.KubeletResult;
import io.herald.model.report.SpeakerReport;
import java.util.concurrent.CompletionStage;

/** Probes the kubelets of other nodes. No method blocks. */
public interface KubeletProbes {

  /**
   * Returns whether the port of the node's kubelet accepts a TCP connection. This is quicker than
   * {@link #probe}, but does not detect a kubelet that hangs.
   */
  CompletionStage<Boolean> listens(SpeakerReport node);

  /**
   * Attempts a TLS handshake with the node's kubelet, which shows whether that process responds.
   */
  CompletionStage<KubeletResult> probe(SpeakerReport node);
}
