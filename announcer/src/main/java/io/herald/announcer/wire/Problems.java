package io.herald.announcer.wire;

import io.herald.actors.net.IpAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The current problems of the {@link Wire}, worded for the operator. Each new one is logged. */
final class Problems {

  private static final Logger LOG = LoggerFactory.getLogger(Problems.class);

  private record Key(WireProblem.Kind kind, String subject) {}

  private final Map<Key, WireProblem> current = new LinkedHashMap<>();

  synchronized List<WireProblem> current() {
    return new ArrayList<>(current.values());
  }

  void interfaceFailed(String name, String reason) {
    put(
        new WireProblem(
            WireProblem.Kind.INTERFACE_FAILED,
            name,
            "interface " + name + " cannot be opened: " + reason,
            "add it to herald.network.excluded-interfaces if it is not needed"));
  }

  /** Clears the problems of an interface that was opened or removed. */
  void interfaceOpened(String name) {
    remove(WireProblem.Kind.INTERFACE_FAILED, name);
    remove(WireProblem.Kind.GROUP_NOT_JOINED, name);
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
            "bring one up, or correct herald.network.excluded-interfaces"));
  }

  /** Replaces the set of unreadable interfaces. */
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
                    "look at /sys/class/net, and raise the limit of open files if there are too"
                        + " many")));
  }

  void groupRefused(String name, IpAddress group, String reason) {
    put(
        new WireProblem(
            WireProblem.Kind.GROUP_NOT_JOINED,
            name,
            "group " + group + " cannot be joined on " + name + ": " + reason,
            "enable IPv6 there, or raise net.core.optmem_max"));
  }

  void groupsJoined(String name) {
    remove(WireProblem.Kind.GROUP_NOT_JOINED, name);
  }

  void noLinkEvents() {
    put(
        new WireProblem(
            WireProblem.Kind.NO_LINK_EVENTS,
            "rtnetlink",
            "the kernel refuses an rtnetlink socket: interface changes are noticed after a second",
            "allow AF_NETLINK sockets in the seccomp profile"));
  }

  /** Records whether another speaker's stand-in reply for {@code node} arrived on an interface. */
  void standInHeard(String node, String name, boolean heard) {
    if (heard) {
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
                  + ": while a speaker is down, new clients cannot reach its addresses",
              "configure the switches not to compare ARP with the frame's source (Dynamic ARP Inspection,"
                  + " validate src-mac), or set HERALD_ANNOUNCING_STAND_IN to false"));
    }
  }

  private synchronized void put(WireProblem problem) {
    if (!problem.equals(current.put(new Key(problem.kind(), problem.subject()), problem))) {
      LOG.atWarn().addKeyValue("subject", problem.subject()).log(problem.toString());
    }
  }

  private synchronized void remove(WireProblem.Kind kind, String subject) {
    current.remove(new Key(kind, subject));
  }
}
