package io.herald.cluster.trouble;

import io.herald.lab.network.LabException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The faults that can occur on a cluster, and the changes that its owners make. */
enum Trouble {
  POWER("%s has no power", Kind.LASTING),
  CABLE("%s's cable is pulled", Kind.LASTING),
  SILENCE("%s is cut off, and keeps its carrier", Kind.LASTING),
  SHORT_SILENCE("%s is silent for less than 4 s", Kind.MOMENTARY),
  SHORT_CABLE("%s has no carrier for less than 4 s", Kind.MOMENTARY),
  DEAF("%s hears nothing", Kind.LASTING),
  MUTE("nobody hears %s", Kind.LASTING),
  LOSS("%s loses a third of its frames", Kind.LASTING),
  CONGESTION("%s's link carries little, and late", Kind.LASTING),
  SPLIT("the switch keeps %s from the other nodes", Kind.LASTING),
  TUNNEL("%s's pod network is cut off from the other nodes", Kind.LASTING),
  SPEAKERS_SPLIT("%s's speaker and the others do not hear each other", Kind.LASTING),
  STANDSTILL("%s's processes are stopped", Kind.LASTING),
  SPEAKER_STANDSTILL("%s's speaker is stopped", Kind.LASTING),
  SPEAKER_PAUSES("%s's speaker is paused for 200 ms in every 350", Kind.LASTING),
  STARVATION("%s has no processor time left", Kind.LASTING),
  STOPPED("Kubernetes is stopped on %s", Kind.NODE_FAILURE),
  HUNG("%s hangs, with its pods", Kind.NODE_FAILURE),
  NO_RULES("%s's kube-proxy is stuck, and its rules are gone", Kind.NODE_FAILURE),
  DEAD_PORT("%s's LAN port passes nothing", Kind.NODE_FAILURE),
  CLUSTER_UNPLUGGED("%s's cluster network is unplugged", Kind.NODE_FAILURE),
  KILL("%s's speaker is killed", Kind.MOMENTARY),
  CLOCK("%s's clock is wrong", Kind.LASTING),
  API("the API server is away", Kind.LASTING),
  SERVICES("two Services are deleted, and two are made", Kind.ORDER),
  POOL("another pool is there", Kind.LASTING_ORDER),
  PROBLEM("a Service asks for an address that no pool has", Kind.LASTING_ORDER),
  POLICY("a Service has the other traffic policy", Kind.LASTING_ORDER),
  EXCLUDED("%s is excluded from load balancers", Kind.LASTING_ORDER),
  CORDON("%s is cordoned", Kind.LASTING_ORDER),
  OUTPUT_FILTER(
      "every node drops its output to the Services' port, and %s's addresses move",
      Kind.LASTING_ORDER),
  PODS("the web servers' pods are deleted", Kind.ORDER),
  /** The remaining faults need a real Kubernetes cluster. */
  KUBELET("%s's kubelet is killed", Kind.MOMENTARY),
  PROXY("%s's kube-proxy is killed", Kind.MOMENTARY),
  CONTAINERD("%s's containerd is killed", Kind.MOMENTARY),
  DRAIN("%s is drained", Kind.LASTING_ORDER),
  NODE_DELETED("%s is deleted from Kubernetes, and registers again", Kind.ORDER),
  SPEAKERS("the pods of all speakers are deleted", Kind.ORDER),
  ROLLOUT("the speakers are replaced one by one", Kind.ORDER),
  EARLIER("the speakers are those of the last release", Kind.LASTING_ORDER),
  KEYS("the speakers' key is deleted", Kind.ORDER),
  DISK("%s's speaker has no room left on its disk", Kind.LASTING),
  SLOW_WRITES("writes to the API server are slow", Kind.WRITE_FAULT),
  REFUSED_WRITES("writes to the API server are refused", Kind.WRITE_FAULT);

  private enum Kind {
    MOMENTARY,
    LASTING,
    NODE_FAILURE,
    ORDER,
    LASTING_ORDER,
    WRITE_FAULT
  }

  private final String text;
  private final Kind kind;

  Trouble(String text, Kind kind) {
    this.text = text;
    this.kind = kind;
  }

  /**
   * Returns the fault with this command-line name.
   *
   * @throws LabException if there is none
   */
  static Trouble named(String name) {
    return Stream.of(values())
        .filter(trouble -> trouble.toString().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new LabException(
                    "--only: no trouble " + name + "; there are " + List.of(values())));
  }

  /** Returns a description of the fault on this node. */
  String on(String node) {
    return text.formatted(node);
  }

  /** Whether the fault lasts for some time, rather than being momentary. */
  boolean lasts() {
    return kind != Kind.MOMENTARY && kind != Kind.ORDER;
  }

  /** Whether it is a lasting fault of a node that has power, which a reset can repair. */
  boolean canEndInReset() {
    return isNodeFailure() || (kind == Kind.LASTING && this != POWER && this != API);
  }

  /** Whether Kubernetes components back off while the fault lasts, and lag behind afterwards. */
  boolean causesBackoff() {
    return this == API || this == REFUSED_WRITES;
  }

  /**
   * Faults begin in this order and end in reverse order. Changes through the API need working
   * writes, and write faults need an API server.
   */
  int phase() {
    if (isOrder()) {
      return 0;
    }
    return kind == Kind.WRITE_FAULT ? 1 : 2;
  }

  /** Whether the node must give up its addresses while the fault lasts. */
  boolean isNodeFailure() {
    return kind == Kind.NODE_FAILURE;
  }

  /**
   * Whether the fault keeps packets from reaching the pods on the affected node, or stops those
   * pods or removes their endpoints.
   */
  boolean cutsItsNode() {
    return isNodeFailure()
        || EnumSet.of(
                POWER,
                CABLE,
                SILENCE,
                DEAF,
                MUTE,
                LOSS,
                CONGESTION,
                SPLIT,
                TUNNEL,
                STANDSTILL,
                NODE_DELETED)
            .contains(this);
  }

  /** Whether it ends before any connection may be reset. */
  boolean isShortInterruption() {
    return this == SHORT_SILENCE || this == SHORT_CABLE;
  }

  boolean needsClusterNetwork() {
    return this == CLUSTER_UNPLUGGED;
  }

  /** Whether this is a change through the API, which needs an available API server. */
  boolean isOrder() {
    return kind == Kind.ORDER || kind == Kind.LASTING_ORDER;
  }

  boolean isForLab() {
    return compareTo(KUBELET) < 0;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
