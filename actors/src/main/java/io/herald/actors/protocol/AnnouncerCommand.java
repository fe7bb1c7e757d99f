package io.herald.actors.protocol;

import akka.actor.typed.ActorRef;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;

/** The messages to an announcer, which is the actor that announces one address on one node. */
public interface AnnouncerCommand {

  /**
   * Asks the new owner's announcer to begin announcing an address in a hand-over. The previous
   * owner's announcer sends this message, and keeps answering ARP and NDP until it has the reply.
   * If the plan has not reached the new owner yet, the message starts the announcer there.
   *
   * @param replyTo receives {@link HandOverDone} once the new owner announces the address
   */
  record HandOverRequest(Assignment assignment, ActorRef<AnnouncerCommand> replyTo)
      implements AnnouncerCommand {

    /**
     * The maximum total length of the Service names in a hand-over request. Thousands of Services
     * may share the address, which would make the message too large. The new owner finds the
     * omitted Services in the plan.
     */
    private static final int MAX_NAME_CHARACTERS = 20_000;

    public HandOverRequest {
      assignment = assignment.withFirstServices(MAX_NAME_CHARACTERS);
    }
  }

  /** Confirms a hand-over: the new owner announces the address, so the previous owner may stop. */
  record HandOverDone(Claim claim) implements AnnouncerCommand {}
}
