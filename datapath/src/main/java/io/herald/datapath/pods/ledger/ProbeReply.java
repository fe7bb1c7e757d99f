package io.herald.datapath.pods.ledger;

/** The reaction of a pod to a probe, which is a TCP SYN and sometimes also a bare ACK. */
public enum ProbeReply {
  ACCEPTED,
  /** The SYN or the ACK was answered with a reset. */
  REFUSED,
  NONE
}
