package io.herald.lab.scenario;

import io.herald.lab.Expectations;
import io.herald.lab.Lab;
import io.herald.lab.probe.AnswerReport;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * F12: a host that is not a node holds the address that the next Service would get.
 *
 * @param replacement the address that the Service got instead
 * @param millis the time until a node answered for the replacement
 * @param holder the MAC address of the other host
 * @param questions the client's queries for the contested address
 * @param answers the frames that claimed the contested address
 * @param event the message of the Service's {@code AddressConflict} event
 */
public record ContestedAddress(
    String replacement,
    double millis,
    String holder,
    ProbeResult questions,
    AnswerReport answers,
    String event) {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /**
   * Runs the scenario. This works only once in each lab, because the other host stays on the LAN.
   *
   * @param service the name of the Service, in the default namespace
   * @param create creates that Service
   */
  public static ContestedAddress play(Lab lab, String contested, String service, Runnable create) {
    var holder = lab.lan().plug("other", lab.addresses().otherHost());
    holder.namespace().ip("addr add " + contested + "/32 dev eth0");
    long since = System.nanoTime();
    try (var questions = lab.client().start(ProbeSpec.neighbor(contested))) {
      create.run();
      var replacement =
          Lab.poll(
              "another address than " + contested,
              TIMEOUT,
              () ->
                  Optional.of(lab.awaitAddress("default", service, TIMEOUT))
                      .filter(address -> !address.equals(contested)));
      lab.awaitAnnouncer(replacement, TIMEOUT);
      double millis = (System.nanoTime() - since) / 1e6;
      var event = new Expectations(lab, TIMEOUT).awaitEvent("default", service, "AddressConflict");
      return new ContestedAddress(
          replacement,
          millis,
          holder.addresses().mac(),
          questions.stop(),
          lab.client().answers(contested, since),
          event.path("message").asText());
    }
  }

  /**
   * Returns the rules that the run has broken: no node may answer for the address or announce it.
   */
  public List<String> violations() {
    var violations = new ArrayList<String>();
    if (!questions.answeredBy().keySet().equals(Set.of(holder))) {
      violations.add("answered by " + questions.answeredBy());
    }
    if (answers.announcements() > 0) {
      violations.add(answers.announcements() + " announcements");
    }
    return violations;
  }
}
