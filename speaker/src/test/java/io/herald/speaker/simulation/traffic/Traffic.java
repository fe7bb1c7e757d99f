package io.herald.speaker.simulation.traffic;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.speaker.simulation.FaultPeriod;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.Observer;
import io.herald.speaker.simulation.Speaker;
import io.herald.speaker.simulation.Violation;
import io.herald.speaker.simulation.World;
import io.herald.speaker.simulation.kubernetes.Deployment;
import io.herald.speaker.simulation.kubernetes.Pod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The kernels, the node rules and the clients of one run. */
public final class Traffic implements Observer {
  /** The cluster IP of {@code default/kubernetes}. */
  public static final IpAddress API_SERVER = IpAddress.parse("10.96.0.1");

  private final World world;
  private final List<Kernel> kernels = new ArrayList<>();
  private final Map<Machine, SimulatedNodeRules> nodeRules = new HashMap<>();
  private int numbers;

  public Traffic(World world) {
    this.world = world;
    for (Machine machine : world.machines) {
      kernels.add(new Kernel(this, machine));
      machine.nodeRules = () -> rules(machine).map(SimulatedNodeRules::status);
    }
    world.observe(this);
  }

  public Kernel kernel(Machine machine) {
    return kernels.get(machine.index);
  }

  Kernel kernel(MacAddress mac) {
    return kernels.stream().filter(each -> each.machine.mac.equals(mac)).findFirst().orElseThrow();
  }

  /** Returns the node rules of the machine's running speaker, if they are enabled. */
  public Optional<SimulatedNodeRules> rules(Machine machine) {
    return Optional.ofNullable(nodeRules.get(machine));
  }

  /**
   * Starts a few clients for each Service. The run ends with a {@link Violation} if one is harmed.
   */
  public Clients startClients() {
    return new Clients(world, Clients.Load.LIGHT, true);
  }

  /** Starts clients that only record their violations, so that a whole case can be measured. */
  public Clients measure(Clients.Load load) {
    return new Clients(world, load, false);
  }

  /** Returns the pod that has an address now. It uses plain loops, because it runs so often. */
  @Nullable Pod podAt(IpAddress address) {
    for (Deployment app : world.kubernetes.deployments) {
      for (Pod pod : app.pods) {
        if (address.equals(pod.address)) {
          return pod;
        }
      }
    }
    return null;
  }

  /** Returns a number for a port or a client that has not been used yet. */
  int nextNumber() {
    return ++numbers;
  }

  @Override
  public void poweredOff(Machine machine) {
    kernel(machine).lostPower();
  }

  @Override
  public void faultChanged(Machine machine, FaultPeriod.Kind kind) {
    if (kind == FaultPeriod.Kind.NOT_FORWARDING && machine.has(kind)) {
      kernel(machine).stopForwarding();
    }
  }

  @Override
  public void processStarted(Machine machine) {
    if (world.nodeRules) {
      nodeRules.put(machine, new SimulatedNodeRules(this, machine));
    }
  }

  @Override
  public void processStopped(Machine machine) {
    nodeRules.remove(machine);
    kernel(machine).clientWatch().stop();
  }

  @Override
  public void planChanged(Speaker speaker, Plan plan) {
    rules(speaker.machine).ifPresent(rules -> rules.updatePlan(plan));
  }

  @Override
  public void reportsChanged(Speaker speaker, Map<String, SpeakerReport> reports) {
    rules(speaker.machine).ifPresent(rules -> rules.updateReports(reports));
  }

  @Override
  public void viewChanged(Speaker speaker, NodeView view) {
    rules(speaker.machine).ifPresent(rules -> rules.updateNodes(view));
  }

  @Override
  public void declaredDeadChanged(Speaker speaker, Set<String> nodes) {
    rules(speaker.machine).ifPresent(rules -> rules.updateDeadNodes(nodes));
  }
}
