package io.herald.health.probe;

import io.herald.health.liveness.Kubelet;
import io.herald.model.report.SpeakerReport;
import java.util.concurrent.CompletionStage;

/** Probes the kubelets of other nodes. No method blocks. */
public interface KubeletProbes {

  /** Whether the kubelet's port accepts a connection. It is quicker than {@link #probe}. */
  CompletionStage<Boolean> listens(SpeakerReport node);

  /** Attempts a TLS handshake. */
  CompletionStage<Kubelet> probe(SpeakerReport node);
}
