package io.herald.announcer.wire;

import io.herald.model.net.IpAddress;
import io.herald.model.problem.Fix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the current problems of the packet I/O ({@link Wire}), each with a message and a fix for
 * the operator. A problem is logged when it appears or its text changes.
 */
final class WireProblems {

  private static final Logger log = LoggerFactory.getLogger(WireProblems.class);

  /**
   * The kinds of problems that concern one usable interface, and are cleared when that interface
   * disappears or becomes unusable.
   */
  private static final Set<WireProblem.Kind> OF_INTERFACE =
      Set.of(
          WireProblem.Kind.INTERFACE_FAILED,
          WireProblem.Kind.GROUP_NOT_JOINED,
          WireProblem.Kind.STAND_IN_DROPPED);

  private record Key(WireProblem.Kind kind, String subject) {}

  private final Map<Key, WireProblem> current = new LinkedHashMap<>();

  /**
   * For each interface name, the multicast groups that could not be joined there, with the error
   * messages.
   */
  private final Map<String, SortedMap<IpAddress, String>> refusedGroups = new HashMap<>();

  synchronized List<WireProblem> current() {
    return new ArrayList<>(current.values());
  }

  void interfaceFailed(String name, String reason) {
    put(
        new WireProblem(
            WireProblem.Kind.INTERFACE_FAILED,
            name,
            "interface " + name + " cannot be opened: " + reason,
            Fix.edit("add it to herald.network.excluded-interfaces if it is not needed")));
  }

  void interfaceOpened(String name) {
    remove(WireProblem.Kind.INTERFACE_FAILED, name);
  }

  /**
   * Clears the problems of every interface that is not in {@code names}, the names of the
   * interfaces that are still usable.
   */
  synchronized void retainInterfaces(Set<String> names) {
    refusedGroups.keySet().retainAll(names);
    current
        .keySet()
        .removeIf(key -> OF_INTERFACE.contains(key.kind()) && !names.contains(key.subject()));
  }

  void noUsableInterface(boolean none, SortedMap<String, String> unusable) {
    if (!none) {
      remove(WireProblem.Kind.NO_USABLE_INTERFACE, "");
      return;
    }
    String reasons =
        unusable.entrySet().stream()
            .map(entry -> entry.getKey() + " (" + entry.getValue() + ")")
            .collect(Collectors.joining(", "));
    put(
        new WireProblem(
            WireProblem.Kind.NO_USABLE_INTERFACE,
            "",
            "no interface of this node can be used"
                + (reasons.isEmpty() ? "; it has none" : "; left out: " + reasons),
            Fix.edit("bring one up, or correct herald.network.excluded-interfaces")));
  }

  /**
   * Replaces the problems about interfaces whose state cannot be read. The map {@code reasons} has
   * the error message for each such interface.
   */
  void unreadable(SortedMap<String, String> reasons) {
    current().stream()
        .filter(problem -> problem.kind() == WireProblem.Kind.STATE_UNREADABLE)
        .map(WireProblem::subject)
        .filter(subject -> !reasons.containsKey(subject))
        .forEach(subject -> remove(WireProblem.Kind.STATE_UNREADABLE, subject));
    reasons.forEach(
        (subject, reason) ->
            put(
                new WireProblem(
                    WireProblem.Kind.STATE_UNREADABLE,
                    subject,
                    "the state of "
                        + subject
                        + " cannot be read: "
                        + reason
                        + "; assuming it is unchanged",
                    // Recognize the error EMFILE by its text, because the JDK has no exception type
                    // for it.
                    reason.contains("Too many open files")
                        ? "raise the limit of open files"
                        : "check that the container can read /sys/class/net")));
  }

  synchronized void groupRefused(String name, IpAddress group, String reason) {
    refusedGroups.computeIfAbsent(name, unused -> new TreeMap<>()).put(group, reason);
    reportGroups(name);
  }

  synchronized void groupJoined(String name, IpAddress group) {
    SortedMap<IpAddress, String> refused = refusedGroups.get(name);
    if (refused != null && refused.remove(group) != null) {
      reportGroups(name);
    }
  }

  /**
   * Clears the failures to join a multicast group on all interfaces, because no address needs that
   * group any more.
   */
  synchronized void groupLeft(IpAddress group) {
    refusedGroups.keySet().forEach(name -> groupJoined(name, group));
  }

  /**
   * Updates the problem about the multicast groups that could not be joined on the interface {@code
   * name}. There is one such problem for each interface, and it names only the lowest of these
   * groups.
   */
  private void reportGroups(String name) {
    SortedMap<IpAddress, String> refused = refusedGroups.getOrDefault(name, new TreeMap<>());
    if (refused.isEmpty()) {
      remove(WireProblem.Kind.GROUP_NOT_JOINED, name);
      return;
    }
    IpAddress group = refused.firstKey();
    put(
        new WireProblem(
            WireProblem.Kind.GROUP_NOT_JOINED,
            name,
            "IPv6 multicast group "
                + group
                + " cannot be joined on "
                + name
                + ": "
                + refused.get(group),
            "enable IPv6 on that interface, or raise the sysctl net.core.optmem_max"));
  }

  void noLinkEvents() {
    put(
        new WireProblem(
            WireProblem.Kind.NO_LINK_EVENTS,
            "rtnetlink",
            "the kernel refuses an rtnetlink socket: interface changes are noticed after a second",
            "allow AF_NETLINK sockets in the seccomp profile"));
  }

  /**
   * Records the result of a test of whether another stand-in's ARP reply on behalf of {@code node}
   * arrives on the interface {@code name}. If it did not arrive, the network drops such replies,
   * which is reported as a problem.
   */
  void standInSelfTestFinished(String node, String name, boolean passed) {
    if (passed) {
      remove(WireProblem.Kind.STAND_IN_DROPPED, name);
    } else {
      put(
          new WireProblem(
              WireProblem.Kind.STAND_IN_DROPPED,
              name,
              "the network at "
                  + name
                  + " drops the replies that speakers send on behalf of another node, most recently of "
                  + node
                  + ": addresses therefore move whenever their speaker stops, which can cut connections",
              Fix.text(
                      "configure the switches not to compare ARP with the frame's source (Dynamic ARP Inspection, validate src-mac), or ")
                  .then(Fix.setting("HERALD_ANNOUNCING_STAND_IN", "false"))));
    }
  }

  private synchronized void put(WireProblem problem) {
    if (!problem.equals(current.put(new Key(problem.kind(), problem.subject()), problem))) {
      log.atWarn().addKeyValue("subject", problem.subject()).log(problem.toString());
    }
  }

  private synchronized void remove(WireProblem.Kind kind, String subject) {
    current.remove(new Key(kind, subject));
  }
}
