package io.herald.announcer.standin;

import io.herald.announcer.hello.Handshake;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Asks the kernels of other nodes for a sign of life, and never blocks. */
interface Kernels {

  /** A question under way. */
  interface Question extends AutoCloseable {
    /** One that was never sent. */
    Question UNANSWERED = () -> false;

    /** Whether the answer is here. */
    boolean isAnswered();

    /** Gives the question up. */
    @Override
    default void close() {}
  }

  /** Asks at a TCP port of the node, whether or not anybody listens there. */
  Question ask(InetSocketAddress node);

  /** By a handshake, as the hello does when it misses somebody. */
  static Question byTcp(InetSocketAddress node) {
    try {
      Handshake begun = Handshake.begin(null, node);
      return new Question() {
        @Override
        public boolean isAnswered() {
          return begun.isAnswered();
        }

        @Override
        public void close() {
          begun.close();
        }
      };
    } catch (IOException e) {
      return Question.UNANSWERED;
    }
  }
}
