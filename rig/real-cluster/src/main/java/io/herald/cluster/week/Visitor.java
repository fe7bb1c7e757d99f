package io.herald.cluster.week;

import io.herald.cluster.onepod.Clients;
import io.herald.cluster.week.Visit.Ending;
import io.herald.cluster.week.Visit.Kind;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * One client of a Service's address, and its twin. The twin reaches the same pod through the node
 * port of the same node, so it shows what the client would see if Herald did nothing. It must run
 * on a thread in the client's namespace.
 *
 * @param answerTimeout how long an answer may take
 * @param stays whether the client sends another request
 */
record Visitor(
    ServicePort port, Kind kind, List<Node> nodes, Duration answerTimeout, BooleanSupplier stays) {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** The twin has gone on if it gets this many more answers after its client has broken. */
  private static final int FURTHER_ANSWERS = 4;

  Visit visit() {
    var begun = Instant.now();
    var source = Clients.unusedPort(Sources.of(port, kind, 0));
    var opened = Conversation.open(kind, source, port.atAddress());
    if (opened.isEmpty()) {
      return new Visit(
          port, kind, "", "", begun, begun, Instant.now(), Ending.NOT_CONNECTED, Optional.empty());
    }
    var client = new Party(opened.get());
    var pod = opened.get().greeting.pod();
    var entry = opened.get().greeting.entry(nodes);
    var twin = findTwin(pod, entry).map(Party::new);
    // The twin comes first, so that the client has the last chance to get an answer.
    var both = twin.map(found -> List.of(found, client)).orElse(List.of(client));
    try {
      while (client.works() && stays.getAsBoolean()) {
        exchange(both);
      }
      for (int i = 0; i < FURTHER_ANSWERS && !client.works(); i++) {
        exchange(both);
      }
    } finally {
      both.forEach(party -> party.conversation.close());
    }
    var twinsEnding = twin.map(party -> party.state);
    return new Visit(
        port, kind, pod, entry, begun, client.asked, client.polled, client.state, twinsEnding);
  }

  private Optional<Conversation> findTwin(String pod, String entry) {
    var node = nodes.stream().filter(each -> each.name().equals(entry)).findFirst().orElseThrow();
    for (int i = 0; i < Sources.EACH; i++) {
      var source = new InetSocketAddress(Sources.of(port, kind, i), 0);
      var twin = Conversation.open(kind, source, port.at(node));
      if (twin.isEmpty() || twin.get().greeting.pod().equals(pod)) {
        return twin;
      }
      twin.get().close();
    }
    return Optional.empty();
  }

  /** Sends a request on each working conversation at the same moment, and awaits the answers. */
  private void exchange(List<Party> parties) {
    var working = parties.stream().filter(Party::works).toList();
    if (working.isEmpty()) {
      return;
    }
    Sleep.during(PAUSE);
    working.forEach(Party::ask);
    var deadline = Instant.now().plus(answerTimeout);
    while (working.stream().anyMatch(Party::waits) && Instant.now().isBefore(deadline)) {
      working.stream().filter(Party::waits).forEach(Party::poll);
    }
  }

  /** A conversation, and how it would end if its last request were the final one. */
  private static final class Party {
    final Conversation conversation;
    Ending state = Ending.FINISHED;
    Instant asked = Instant.now();
    Instant polled = asked;

    Party(Conversation conversation) {
      this.conversation = conversation;
    }

    boolean works() {
      return state == Ending.FINISHED;
    }

    boolean waits() {
      return state == Ending.HUNG;
    }

    void ask() {
      asked = Instant.now();
      polled = asked;
      try {
        conversation.ask();
        state = Ending.HUNG;
      } catch (IOException e) {
        state = Ending.RESET;
      }
    }

    void poll() {
      try {
        state = conversation.poll();
      } catch (IOException e) {
        state = Ending.RESET;
      }
      polled = Instant.now();
    }
  }
}
