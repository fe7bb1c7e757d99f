package io.herald.speaker.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The TCP connection that carries the messages of one actor system to a machine. Messages that meet
 * an outage arrive late, with the next retransmission, unless the outage ends the connection.
 */
final class Remoting {
  private static final long FIRST_RETRANSMISSION = 200 * World.MS;
  private static final long LONGEST_RETRANSMISSION = 3200 * World.MS;

  private record Message(Speaker receiver, Consumer<Speaker> delivery) {}

  private final Speaker from;
  private final Machine to;
  private final World world;
  private final List<Message> unacknowledged = new ArrayList<>();
  private long lastArrival;

  Remoting(Speaker from, Machine to) {
    this.from = from;
    this.to = to;
    world = to.world;
  }

  void send(Consumer<Speaker> delivery) {
    if (world.settled(from.machine, to)) {
      unacknowledged.add(new Message(to.speaker, delivery));
      if (unacknowledged.size() == 1) {
        transmit(world.now, FIRST_RETRANSMISSION);
      }
    }
  }

  private void transmit(long since, long timeout) {
    if (world.now - since > World.REMOVED || !world.settled(from.machine, to)) {
      unacknowledged.clear();
    } else if (world.connected(from.machine, to)) {
      unacknowledged.forEach(this::deliver);
      unacknowledged.clear();
    } else {
      from.machine.inKernel(
          timeout, () -> transmit(since, Math.min(2 * timeout, LONGEST_RETRANSMISSION)));
    }
  }

  private void deliver(Message message) {
    long delay = World.MS + world.random.nextInt((int) (4 * World.MS));
    lastArrival = Math.max(lastArrival, world.now + delay);
    Speaker receiver = message.receiver();
    receiver.later(lastArrival - world.now, () -> message.delivery().accept(receiver));
  }
}
