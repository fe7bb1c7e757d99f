package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ServicePort;
import io.herald.speaker.simulation.ArpCache;
import io.herald.speaker.simulation.Observer;
import io.herald.speaker.simulation.Speaker;
import io.herald.speaker.simulation.Violation;
import io.herald.speaker.simulation.World;
import io.herald.speaker.simulation.kubernetes.LoadBalancer;
import io.herald.speaker.simulation.kubernetes.Pod;
import java.util.ArrayList;
import java.util.List;

/**
 * The clients of all Services. Each port gets new requests all the time, and has sessions of every
 * kind that it allows. {@link Reasons} judges each session that ends and each pod that is marked,
 * and {@link Availability} the requests.
 */
public final class Clients {
  /**
   * How many clients each port has.
   *
   * @param interval the time between two requests
   * @param sessions the number of sessions of each kind through the node that announces
   */
  public record Load(long interval, int sessions) {
    public static final Load LIGHT = new Load(200 * MS, 2);

    /** The 40 requests a second and the 30 flows of the measurements on a real cluster. */
    public static final Load MEASURED = new Load(25 * MS, 30);
  }

  public final Tally tally = new Tally();

  /** The violations of the two rules so far. */
  public final List<String> violations = new ArrayList<>();

  final World world;
  final Load load;
  final ArpCache arp;

  private final boolean strict;
  private final Reasons reasons;
  private final List<PortClients> ports = new ArrayList<>();
  private boolean stopped;

  Clients(World world, Load load, boolean strict) {
    this.world = world;
    this.load = load;
    this.strict = strict;
    arp = world.newArpCache();
    reasons = new Reasons(world);
    world.kubernetes.onMark(this::marked);
    // A reason for a move can last for less than the time between two requests.
    world.observe(
        new Observer() {
          @Override
          public void planChanged(Speaker speaker, Plan plan) {
            reasons.look();
          }
        });
    world.after(0, this::step);
  }

  /** Stops the clients, and runs until the sessions that have ended have been judged. */
  public void finish() {
    stopped = true;
    world.run(reasons.delay());
  }

  private void step() {
    if (stopped) {
      return;
    }
    world.after(load.interval(), this::step);
    reasons.look();
    List<IpAddress> used = new ArrayList<>();
    for (PortClients clients : ports) {
      used.add(clients.address);
      if (clients.unknownUntil > world.now && !reasons.canLearn()) {
        clients.unknownUntil = world.now + load.interval() + reasons.delay();
      }
    }
    ports.removeIf(clients -> !clients.isOffered());
    for (LoadBalancer service : world.kubernetes.services) {
      for (ServicePort port : service.ports) {
        if (service.address != null && !hasClients(service, port)) {
          PortClients clients = new PortClients(this, service, port);
          if (used.contains(service.address)) {
            clients.unknownUntil = world.now + reasons.delay();
          }
          ports.add(clients);
        }
      }
    }
    ports.forEach(PortClients::step);
  }

  private boolean hasClients(LoadBalancer service, ServicePort port) {
    for (PortClients clients : ports) {
      if (clients.service == service && clients.port.equals(port)) {
        return true;
      }
    }
    return false;
  }

  /** Judges a session. Its twin may end a little later, because each kube-proxy has its own lag. */
  void ended(Session session, String how) {
    tally.recordDisturbed(session.kind);
    if (session.hasTwinEnded() || reasons.allowEnding(session)) {
      session.closeTwin();
      return;
    }
    String what = "%s %s at %.3f s".formatted(session, how, world.now / 1e9);
    world.note("client", what);
    world.after(
        reasons.delay(),
        () -> {
          if (!session.hasTwinEnded()) {
            violated(what + " without proof, and its twin lives");
          }
          session.closeTwin();
        });
  }

  private void marked(Pod pod) {
    tally.marks++;
    if (pod.running && !reasons.allowMarking(pod)) {
      violated(pod + " is marked as not ready without proof");
    }
  }

  void violated(String message) {
    violations.add(message);
    if (strict) {
      // Throw from an event of its own, because Herald's code would catch the exception.
      world.after(
          0,
          () -> {
            throw new Violation(message);
          });
    }
  }
}
