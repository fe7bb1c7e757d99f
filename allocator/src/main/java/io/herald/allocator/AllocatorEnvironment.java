package io.herald.allocator;

import io.herald.allocator.observation.Quarantine;
import io.herald.allocator.routing.RoutingActor;
import io.herald.dynamicpools.tracking.PoolDemand;
import io.herald.model.api.ConfigurationMemory;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeList;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.placement.incremental.PassCheck;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Connects an {@link AllocatorCore} to the other speakers and to its process. In production {@link
 * AllocatorActor} implements it with Akka, and in the simulation a model does. No method blocks.
 */
public interface AllocatorEnvironment {

  /** Returns whether this speaker was the first member of its Akka cluster. */
  boolean isFounder();

  /**
   * Tells the other speakers whether this allocator holds the Lease, which they assume at first. If
   * it lacks the Lease for {@link Election#ESCALATION_DELAY}, another speaker contends too.
   */
  void listAsHolder(boolean holdsLease);

  void publishPlan(Plan plan);

  /** Hands over the addresses to announce over BGP. */
  void publishRoutes(RoutingActor.Decided routes);

  /** Hands the results of a pass to the {@link NodeRulesCore}. */
  void planNodeRules(NodeRulesCore.Update update);

  /**
   * Lets another allocator overwrite the replicated requests for DHCP leases and IPv6 prefixes
   * while this one makes no decisions. Otherwise this allocator would keep restoring its own
   * requests. The pause ends when {@link #publishPoolDemand} runs.
   */
  void pausePoolDemand();

  /** Tells the speakers which DHCP leases and IPv6 prefixes the dynamic pools need. */
  void publishPoolDemand(PoolDemand demand);

  /** Replicates the {@link #lastValidConfiguration} and the list of Nodes. */
  void publishConfigurationAndNodes(long term, NodeList nodes);

  ConfigurationMemory lastValidConfiguration();

  /** Removes those unreachable speakers from the Akka cluster whose Nodes are not among these. */
  void retainSpeakers(Set<String> nodes);

  /**
   * Asks speakers to probe those of the quarantined addresses whose next probe is due.
   *
   * @param awaited the quarantined addresses that Services wait for
   * @param speakers the reports of the live speakers, by node name
   */
  void probe(Quarantine quarantine, Set<IpAddress> awaited, Map<String, SpeakerReport> speakers);

  /** Returns the CPU time that the calling thread has used, in nanoseconds. */
  long cpuTime();

  Random random();

  /** Returns a check that reports where small passes differ from full ones. */
  PassCheck newCheck();
}
