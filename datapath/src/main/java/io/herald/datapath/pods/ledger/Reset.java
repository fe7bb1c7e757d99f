package io.herald.datapath.pods.ledger;

/** The reason for which established connections to a pod lose their conntrack entries. */
public record Reset(ServicePod pod, Evidence evidence) {}
