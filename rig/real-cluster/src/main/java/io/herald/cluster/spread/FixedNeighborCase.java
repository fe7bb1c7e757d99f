package io.herald.cluster.spread;

import io.herald.lab.Lab;
import io.herald.lab.node.Node;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.VirtualMacUse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A client that ignores gratuitous ARP, without and with virtual MAC addresses. */
record FixedNeighborCase(Workload workload, ChangeCases changes) {
  private static final String PREFIX = "fixed neighbor entry, virtual MAC, ";

  void run() {
    try {
      pin(target -> changes.announcer().host().addresses().mac());
      powerOff(
          "fixed neighbor entry, the announcing node powers off",
          changes.announcer(),
          Results.NO_GOAL);
      workload.announceFrom(changes.announcer(), Target.ON_LAN);
      changes.countBroken(
          "a virtual MAC is added",
          Target.ON_LAN,
          () -> useVirtualMacs(workload, Target.ON_LAN, true));
      pin(FixedNeighborCase::virtualMac);
      changes.rollOutSpeakers(PREFIX + "the speakers are rolled out");
      workload.awaitHealthy(Target.ON_LAN);
      workload.announceFrom(changes.announcer(), Target.ON_LAN);
      changes.countBroken(
          PREFIX + "the address moves",
          Target.ON_LAN,
          () -> workload.announceFrom(changes.other(), Target.ON_LAN));
      workload.awaitStandbys(Target.ON_LAN);
      powerOff(PREFIX + "the announcing node powers off", changes.other(), "at most 1");
      changes.countBroken(
          "a virtual MAC is removed",
          Target.ON_LAN,
          () -> useVirtualMacs(workload, Target.ON_LAN, false));
    } finally {
      unpin();
    }
  }

  private void powerOff(String what, Node node, String goal) {
    changes.timeOutage(what, node, goal);
    unpin();
    node.powerOn();
    workload.awaitHealthy(Target.ON_LAN);
  }

  /** Sets the annotation, and waits until clients receive the expected MAC addresses. */
  static void useVirtualMacs(Workload workload, List<Target> targets, boolean wanted) {
    workload.patch(targets, "metadata: {annotations: {herald.io/virtual-mac: '" + wanted + "'}}");
    for (Target target : targets) {
      Lab.poll(
          "another MAC address for " + target,
          Workload.TIMEOUT,
          () ->
              Optional.of(
                      workload.cluster().client().whoHas(target.address(), Duration.ofMillis(100)))
                  .filter(
                      seen ->
                          seen.answerers() == 1
                              && seen.answerer().equals(virtualMac(target)) == wanted));
    }
  }

  static String virtualMac(Target target) {
    return VirtualMacUse.macOf(IpAddress.parse(target.address())).toString();
  }

  void pin(Function<Target, String> mac) {
    workload
        .cluster()
        .clientHost()
        .namespace()
        .ip(
            Target.ON_LAN.stream()
                .map(
                    target ->
                        "neigh replace %s lladdr %s dev eth0 nud permanent"
                            .formatted(target.address(), mac.apply(target)))
                .toList());
  }

  void unpin() {
    workload.cluster().clientHost().namespace().ip("neigh flush dev eth0 nud permanent");
  }
}
