package io.herald.bootstrap.forming;

import akka.actor.Address;
import io.herald.actors.replication.Members;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Explains to an operator why a speaker is not in a cluster yet. */
final class WaitReason {
  private static final int MAX_NAMED = 5;

  private WaitReason() {}

  /** Returns what a speaker waits for while it has found no cluster. */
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

  /** Returns the log message for forming a cluster. */
  static String formsWithout(FormingRule.View<Address> view, int managementPort) {
    List<Address> missing = missing(view);
    return missing.isEmpty()
        ? "forming a new cluster"
        : "forming a new cluster without %s: no answer on TCP port %d. If a speaker runs there,"
                .formatted(names(missing), managementPort)
            + " open that port between the nodes";
  }

  /** Returns what a speaker waits for after sending a join request to {@code seeds}. */
  static String ofJoining(Collection<Address> seeds, boolean portOpen, int meshPort) {
    return portOpen
        ? names(seeds) + " to let this speaker join; its previous process may still be a member"
        : "a connection to TCP port %d of %s: open that port between the nodes"
            .formatted(meshPort, names(seeds));
  }

  /** Returns what a speaker waits for after joining, until it is a full member. */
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
