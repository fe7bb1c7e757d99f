package io.herald.datapath.pods.ledger;

/** The reaction of a pod to a probe, which is a TCP SYN. */
public enum ProbeReply {
  ACCEPTED,
  REFUSED,
  NONE
}
