package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * An address whose owner has been chosen, but whose standbys have not.
 *
 * @param owner the chosen node; empty if no node may announce the address
 * @param held whether the plan leaves the address on its previous owner because of an absent
 *     speaker, although that node is not eligible. {@code owner} is then the node that would take
 *     over, if any
 * @param reason the explanation for operators of why this node is the owner, or why there is none
 * @param previous the address's assignment in the previous plan
 */
record PlacedAddress(
    EvaluatedAddress evaluated,
    Optional<EligibleNode> owner,
    boolean held,
    long epoch,
    String reason,
    Optional<Assignment> previous) {

  IpAddress address() {
    return evaluated.address();
  }

  /**
   * Returns the Services that the plan lists for this address: those that the owner can serve, or
   * all Services at the address if it has no owner or no ready pod.
   */
  SortedSet<ServiceKey> services() {
    return evaluated.users().stream()
        .filter(
            user ->
                evaluated.isUnready()
                    || owner.flatMap(node -> user.whyUnannouncedBy(node.node())).isEmpty())
        .map(user -> user.service().key())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  Map<ServiceKey, Unannounced> unannounced() {
    Map<ServiceKey, Unannounced> unannounced = new HashMap<>();
    for (AddressUser user : evaluated.users()) {
      ServiceKey service = user.service().key();
      if (owner.isPresent()) {
        String state =
            evaluated.isUnready()
                ? "IP \"%s\" is announced only for open connections"
                : "IP \"%s\" is not announced for this Service";
        user.whyUnannouncedBy(owner.get().node())
            .map(why -> why.withPrefix(state, address()))
            .ifPresent(why -> unannounced.put(service, why));
      } else {
        Unannounced why = user.whyUnannounced().orElse(evaluated.reason());
        unannounced.put(service, why.withPrefix("nobody announces IP \"%s\"", address()));
      }
    }
    return unannounced;
  }

  List<String> formerCandidates() {
    return previous
        .map(assignment -> assignment.candidates().stream().map(Candidate::node).toList())
        .orElse(List.of());
  }
}
