package io.herald.lab.bench.speakers;

import io.herald.lab.probe.RollCall;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The answers to one ARP request for each address. Every speaker reads every request, so additional
 * requests would distort the measurement.
 *
 * @param answers the MAC addresses that answered, by address
 */
record Census(Map<String, Set<String>> answers) {
  private static final Duration WAIT = Duration.ofMillis(300);

  static Census take(SpeakerLab speakers) {
    var client = speakers.lab().client();
    long since = System.nanoTime();
    client.hold(new RollCall(speakers.addresses(), "", /* limitMillis= */ 0));
    speakers.clock().sleep(WAIT);
    var answers = new HashMap<String, Set<String>>();
    speakers.addresses().forEach(address -> answers.put(address, new HashSet<>()));
    for (var claim : client.firstClaims(since)) {
      answers.getOrDefault(claim.address(), new HashSet<>()).add(claim.mac());
    }
    return new Census(answers);
  }

  long unanswered() {
    return answers.values().stream().filter(Set::isEmpty).count();
  }

  long answeredTwice() {
    return answers.values().stream().filter(macs -> macs.size() > 1).count();
  }

  boolean hasOneAnswerEach() {
    return unanswered() + answeredTwice() == 0;
  }

  /** Returns the largest number of addresses for which one node answers. */
  long mostOnOneNode() {
    return answers.values().stream()
        .flatMap(Set::stream)
        .collect(Collectors.groupingBy(mac -> mac, Collectors.counting()))
        .values()
        .stream()
        .reduce(0L, Math::max);
  }
}
