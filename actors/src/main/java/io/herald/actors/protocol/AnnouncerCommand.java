package io.herald.actors.protocol;

import akka.actor.typed.ActorRef;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;

/** Messages to the announcer of one address in one speaker's shard ({@code Lane}). */
public interface AnnouncerCommand {

  /**
   * Sent by the previous owner's announcer to hand the address over. It starts the new owner's
   * announcer if the plan has not reached that node yet. The old announcer keeps answering until it
   * has the reply.
   *
   * @param replyTo receives {@link HandOverDone} once the new owner announces the address
   */
  record HandOverRequest(Assignment assignment, ActorRef<AnnouncerCommand> replyTo)
      implements AnnouncerCommand {

    /** Thousands of Services may share the address. The new owner finds the others in the plan. */
    private static final int MAX_NAME_CHARACTERS = 20_000;

    public HandOverRequest {
      assignment = assignment.withFirstServices(MAX_NAME_CHARACTERS);
    }
  }

  /** Confirms that the new owner announces the address, so the old one may stop. */
  record HandOverDone(Claim claim) implements AnnouncerCommand {}
}
