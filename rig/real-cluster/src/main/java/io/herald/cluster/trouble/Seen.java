package io.herald.cluster.trouble;

import java.util.List;
import java.util.Set;

/**
 * A Service as its users see it at one moment.
 *
 * @param addresses the addresses in its status
 * @param unanswered the addresses for which no node answers, or more than one
 * @param silent the addresses that returned no HTTP response
 * @param problems the problems that its conditions report
 */
record Seen(
    String name,
    Set<String> addresses,
    List<String> unanswered,
    List<String> silent,
    List<String> problems) {

  /** Describes the problems. The list is empty if the Service is healthy. */
  List<String> wrongs() {
    if (addresses.isEmpty()) {
      return List.of(name + " has no address");
    }
    if (!unanswered.isEmpty()) {
      return unanswered.stream().map(what -> name + ": " + what).toList();
    }
    if (!silent.isEmpty()) {
      return silent.stream().map(address -> name + ": no page from " + address).toList();
    }
    return problems.stream().map(said -> name + " works, and is told: " + said).toList();
  }
}
