package io.herald.bootstrap.forming;

import akka.actor.Address;
import io.herald.actors.replication.Members;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Builds the log messages that tell an operator why a speaker is not a cluster member yet. */
final class WaitReason {
  private static final int MAX_NAMED = 5;

  private WaitReason() {}

  /**
   * Returns what a speaker that has found no cluster is waiting for, such as "10.0.0.1 to form the
   * cluster".
   */
  static String ofForming(FormingRule.View<Address> view, int managementPort) {
    Address self = view.self();
    if (view.absent().contains(self) || view.silent().contains(self)) {
      return "this speaker's own answer on TCP port " + managementPort;
    }
    if (!view.present().contains(self)) {
      return "discovery to list this speaker, " + Members.host(self);
    }
    List<Address> missing = missing(view);
    String unanswered = "an answer on TCP port " + managementPort + " from " + names(missing);
    Address first = view.present().first();
    if (first.equals(self)) {
      return missing.isEmpty() ? "the list of speakers to stop changing" : unanswered;
    }
    String founder = Members.host(first) + " to form the cluster";
    return missing.isEmpty() ? founder : founder + ", and for " + unanswered;
  }

  /**
   * Returns the log message for forming a new cluster, which names any listed speakers that did not
   * answer.
   */
  static String formingMessage(FormingRule.View<Address> view, int managementPort) {
    List<Address> missing = missing(view);
    return missing.isEmpty()
        ? "forming a new cluster"
        : "forming a new cluster without %s: no answer on TCP port %d. If a speaker runs there,"
                .formatted(names(missing), managementPort)
            + " open that port between the nodes";
  }

  /**
   * Returns what a speaker is waiting for after it has sent a join request to {@code seeds}. {@code
   * portOpen} is whether they accept connections on {@code meshPort}.
   */
  static String ofJoining(Collection<Address> seeds, boolean portOpen, int meshPort) {
    return portOpen
        ? names(seeds) + " to let this speaker join; its previous process may still be a member"
        : "a connection to TCP port %d of %s: open that port between the nodes"
            .formatted(meshPort, names(seeds));
  }

  /**
   * Returns what a speaker is waiting for after its join request was accepted, until Akka makes it
   * a full member.
   */
  static String ofAdmission(Collection<Address> unreachable, int meshPort) {
    return unreachable.isEmpty()
        ? "all members to learn that this speaker has joined"
        : "%s, unreachable on TCP port %d, to come back or be removed from the cluster"
            .formatted(names(unreachable), meshPort);
  }

  private static List<Address> missing(FormingRule.View<Address> view) {
    List<Address> missing = new ArrayList<>(view.absent());
    missing.addAll(view.silent());
    return missing;
  }

  private static String names(Collection<Address> speakers) {
    List<String> hosts = speakers.stream().map(Members::host).sorted().limit(MAX_NAMED).toList();
    int more = speakers.size() - hosts.size();
    return String.join(", ", hosts) + (more > 0 ? " and " + more + " more" : "");
  }
}
