package io.herald.lab;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import java.time.Duration;

/** Conditions of a lab that the demo and the tests wait for. */
public final class Expectations extends SpeakerExpectations {
  private final Lab lab;

  /**
   * @param waitTimeout how long each method waits
   */
  public Expectations(Lab lab, Duration waitTimeout) {
    super(lab.nodes(), lab.clientHost(), waitTimeout);
    this.lab = lab;
  }

  /**
   * Waits for an event.
   *
   * @param namespace the namespace of the object it is about
   * @param object the name of that object
   */
  public ObjectNode awaitEvent(String namespace, String object, String reason) {
    return Lab.poll(
        "the event " + reason + " about " + object,
        waitTimeout(),
        () ->
            lab.api().list("v1", "Event", namespace).stream()
                .filter(e -> Json.text(e, "involvedObject", "name").equals(object))
                .filter(e -> e.path("reason").asText().equals(reason))
                .findFirst());
  }
}
