package io.herald.speaker.metrics;

import io.herald.speaker.metrics.Metric.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The definitions of all metrics that Herald exports. {@code MetricsReferenceTest} generates {@code
 * docs/metrics.md} from them, in this order.
 */
public final class Catalogue {
  private static final String ONE_NODE = "Exported only by the allocator's node.";

  private static final String EVERY_NODE = "On every node.";

  static final List<Group> GROUPS = new ArrayList<>();

  private static final Group POOLS = group("Pools and configuration (MetalLB names)", ONE_NODE);

  public static final Metric POOL_ADDRESSES =
      POOLS.gauge("metallb_allocator_addresses_total", "Usable addresses of the pool", "pool");
  public static final Metric POOL_IN_USE =
      POOLS.gauge(
          "metallb_allocator_addresses_in_use_total",
          "Addresses of the pool in use; a shared address counts once",
          "pool");
  public static final Metric POOL_IPV4_ADDRESSES =
      POOLS.gauge(
          "metallb_allocator_ipv4_addresses_total", "Usable IPv4 addresses of the pool", "pool");
  public static final Metric POOL_IPV4_IN_USE =
      POOLS.gauge(
          "metallb_allocator_ipv4_addresses_in_use_total",
          "IPv4 addresses of the pool in use",
          "pool");
  public static final Metric POOL_IPV6_ADDRESSES =
      POOLS.gauge(
          "metallb_allocator_ipv6_addresses_total", "Usable IPv6 addresses of the pool", "pool");
  public static final Metric POOL_IPV6_IN_USE =
      POOLS.gauge(
          "metallb_allocator_ipv6_addresses_in_use_total",
          "IPv6 addresses of the pool in use",
          "pool");
  public static final Metric CONFIG_LOADED =
      POOLS.gauge(
          "metallb_k8s_client_config_loaded_bool", "1 once a valid configuration has been loaded");
  public static final Metric CONFIG_STALE =
      POOLS.gauge(
          "metallb_k8s_client_config_stale_bool",
          "1 while the latest configuration is invalid and an earlier one is in force");

  private static final Group METALLB_API =
      group(
          "Kubernetes API (MetalLB names)",
          "Exported by every node, but counted only by the allocator.");

  public static final Metric UPDATES =
      METALLB_API.counter(
          "metallb_k8s_client_updates_total",
          "Cluster snapshots read; a burst of changes counts once");
  public static final Metric UPDATE_ERRORS =
      METALLB_API.counter(
          "metallb_k8s_client_update_errors_total",
          "Rejected configurations and failed Service status writes");

  private static final Group METALLB_ANNOUNCING =
      group("Announcing (MetalLB names)", "Exported by the announcing node.");

  public static final Metric ANNOUNCED =
      METALLB_ANNOUNCING.gauge(
          "metallb_speaker_announced",
          "1 for each Service and address that this node announces",
          "service",
          "protocol",
          "node",
          "ip");
  public static final Metric REQUESTS_RECEIVED =
      METALLB_ANNOUNCING.counter(
          "metallb_layer2_requests_received",
          "ARP requests and neighbor solicitations received for an announced address",
          "ip");
  public static final Metric RESPONSES_SENT =
      METALLB_ANNOUNCING.counter(
          "metallb_layer2_responses_sent",
          "ARP replies and solicited neighbor advertisements sent for an announced address",
          "ip");
  public static final Metric GRATUITOUS_SENT =
      METALLB_ANNOUNCING.counter(
          "metallb_layer2_gratuitous_sent",
          "Gratuitous ARP and unsolicited neighbor advertisements sent for an announced address",
          "ip");

  private static final Group BGP =
      group("BGP (MetalLB names)", "Exported for each peer by every node with FRR.");

  public static final Metric BGP_SESSION_UP =
      BGP.gauge("metallb_bgp_session_up", "1 while the BGP session is established", "peer", "vrf");
  public static final Metric BGP_ANNOUNCED_PREFIXES =
      BGP.gauge(
          "metallb_bgp_announced_prefixes_total",
          "Prefixes advertised to the neighbor",
          "peer",
          "vrf");
  public static final Metric BFD_SESSION_UP =
      BGP.gauge("metallb_bfd_session_up", "1 while the BFD session is up", "peer", "vrf");
  public static final Metric ROUTER_PROBLEM =
      BGP.gauge(
          "herald_router_problem", "1 while FRR does not apply the configuration; see /herald/bgp");

  private static final Group SPREAD =
      group("Spreading", "Exported by every node that has the node rules.");

  public static final Metric SPREAD_SHARE =
      SPREAD.gauge(
          "herald_spread_share_ratio",
          "Fraction of an address's new connections that this node gets",
          "ip");
  public static final Metric SPREAD_PACKETS =
      SPREAD.counter(
          "herald_spread_packets_total", "Packets from clients in this node's share", "ip");
  public static final Metric SPREAD_BYTES =
      SPREAD.counter("herald_spread_bytes_total", "Bytes from clients in this node's share", "ip");
  public static final Metric SPREAD_PROBLEM =
      SPREAD.gauge(
          "herald_spread_problem",
          "1 while this node cannot load node rules that should work on it");
  public static final Metric SKIPPED_PODS =
      SPREAD.gauge("herald_skipped_pods", "Pods on dead nodes to which this node sends no clients");
  public static final Metric CONNTRACK_SWEEPS =
      SPREAD.counter(
          "herald_node_rules_conntrack_sweeps_total",
          "Passes over the whole conntrack table to find the entries of failed or ended pods");
  public static final Metric SILENT_POD =
      SPREAD.gauge(
          "herald_silent_pod",
          "1 for each pod that this node skips because it does not answer; at most 100",
          "ip",
          "port",
          "pod_ip",
          "pod_node");
  public static final Metric VIRTUAL_MACS =
      SPREAD.gauge(
          "herald_virtual_mac_addresses",
          "Addresses that this node announces with a virtual MAC address");
  public static final Metric PING_ADDRESSES =
      SPREAD.gauge("herald_ping_addresses", "Addresses for which this node would answer ping");

  private static final Group DHCP = group("DHCP leases", "Exported by every node for each lease.");
  public static final Metric LEASE_EXPIRY =
      DHCP.gauge(
          "herald_dhcp_lease_expiry_timestamp_seconds",
          "Unix time at which the lease expires",
          "pool",
          "mac",
          "ip");
  public static final Metric LEASE_DURATION =
      DHCP.gauge(
          "herald_dhcp_lease_duration_seconds",
          "Duration for which the server granted the lease",
          "pool",
          "mac",
          "ip");
  public static final Metric LEASE_FAILURES =
      DHCP.gauge(
          "herald_dhcp_lease_failures",
          "Consecutive failed attempts to obtain or renew the lease",
          "pool",
          "mac",
          "ip");

  private static final Group ALLOCATOR = group("Allocator", ONE_NODE);

  public static final Metric EXHAUSTION =
      ALLOCATOR.gauge(
          "herald_pool_exhaustion_seconds",
          "Seconds until the pool runs out of an IP family at the last hour's rate; absent while usage is not growing",
          "pool");
  public static final Metric POOL_DEDICATED =
      ALLOCATOR.gauge(
          "herald_pool_dedicated",
          "1 if each address of the pool is reserved or was requested by its Service, and no Service waits for one; otherwise 0",
          "pool");
  public static final Metric POOL_PREFIX =
      ALLOCATOR.gauge(
          "herald_pool_ipv6_prefix",
          "1 for the IPv6 prefix that the pool follows",
          "pool",
          "prefix");
  public static final Metric UNASSIGNED =
      ALLOCATOR.gauge(
          "herald_allocator_services_without_address", "Services waiting for an address");
  public static final Metric UNANNOUNCED =
      ALLOCATOR.gauge(
          "herald_allocator_addresses_without_node",
          "Addresses without an eligible node, by the reason in the Announced condition",
          "reason");
  public static final Metric QUARANTINED =
      ALLOCATOR.gauge(
          "herald_allocator_quarantined_addresses",
          "1 for each address withheld because a host or node uses it; at most 100 series",
          "ip",
          "mac");
  public static final Metric PROBLEMS =
      ALLOCATOR.gauge("herald_configuration_problems", "Errors in the latest configuration");
  public static final Metric PASS_DIFFERENCES =
      ALLOCATOR.counter(
          "herald_allocator_pass_differences_total",
          "Decisions that the periodic full pass had to correct; any is a bug");
  public static final Metric PLAN_MESSAGE =
      ALLOCATOR.gauge(
          "herald_plan_message_ratio",
          "Size of the largest plan message relative to the limit; the log warns from 0.5");

  private static final Group ALLOCATORS =
      group("Allocator election", "Exported by every node; the term only where an allocator runs.");

  public static final Metric HOLDING =
      ALLOCATORS.gauge("herald_allocator_holding", "1 on the node that holds the Lease");
  public static final Metric WAITING =
      ALLOCATORS.gauge(
          "herald_allocator_waiting", "1 while this node's allocator waits for the Lease");
  public static final Metric TERM =
      ALLOCATORS.gauge(
          "herald_allocator_term",
          "The term in which this node last acquired the Lease; each new holder gets a higher number");
  public static final Metric ALLOCATOR_FAILURES =
      ALLOCATORS.counter(
          "herald_allocator_failures_total", "Restarts of this node's allocator after a failure");

  private static final Group API =
      group(
          "Kubernetes API",
          "Every node exports the counters. The gauges appear only where the allocator is connected.");

  public static final Metric API_REACHABLE =
      API.gauge("herald_api_reachable", "1 while the Kubernetes API server answers");
  public static final Metric API_SILENCE =
      API.gauge("herald_api_silence_seconds", "Seconds since the API server last responded");
  public static final Metric WRITES_FAILING =
      API.gauge(
          "herald_api_writes_failing",
          "1 while the API server refuses writes of the Lease or of a Service's status");
  public static final Metric WRITES_SLOW =
      API.gauge(
          "herald_api_writes_slow",
          "1 while writes of the Lease or of a Service's status take a second or longer");
  public static final Metric MARKING_PERMISSION_MISSING =
      API.gauge(
          "herald_marking_permission_missing",
          "1 while the speakers may not mark pods on dead nodes; checked once a minute, and absent if unknown or marking is off");
  public static final Metric STATUS_WRITES =
      API.counter(
          "herald_api_status_writes_total",
          "Writes of a Service's status, by outcome: written, conflict, gone, failed",
          "result");
  public static final Metric EVENTS =
      API.counter("herald_api_events_total", "Events published, by type: normal, warning", "type");

  private static final Group ANNOUNCING =
      group(
          "Plan and announcing",
          "Exported by every node; series with an `ip` label only by the announcing node.");

  public static final Metric PLAN_TERM =
      ANNOUNCING.gauge(
          "herald_plan_term", "Term of the allocator that wrote this node's current plan");
  public static final Metric PLAN_SEQUENCE =
      ANNOUNCING.gauge("herald_plan_sequence", "Sequence number of this node's current plan");
  public static final Metric PLAN_ADDRESSES =
      ANNOUNCING.gauge("herald_plan_addresses", "Addresses in this node's current plan");
  public static final Metric SPEAKERS =
      ANNOUNCING.gauge("herald_speakers", "Speakers whose interface report this node has received");
  public static final Metric EPOCH =
      ANNOUNCING.gauge(
          "herald_announcement_epoch", "Epoch with which this node announces an address", "ip");
  public static final Metric PROVISIONAL =
      ANNOUNCING.gauge(
          "herald_announcements_provisional",
          "Addresses that this node announces before the plan confirms it; normally 0");
  public static final Metric TAKEOVERS =
      ANNOUNCING.counter(
          "herald_takeovers_total", "Addresses that this node took over from a lost node");
  public static final Metric PREMATURE_TAKEOVERS =
      ANNOUNCING.counter(
          "herald_premature_takeovers_total",
          "Times that a node returned within 10 s of a takeover that cut its connections");
  public static final Metric LISTED_PROBLEMS =
      ANNOUNCING.gauge(
          "herald_problems",
          "Problems that this speaker knows of, by code and severity: error, degraded or warning",
          "code",
          "severity");
  public static final Metric MISSING_SPEAKERS =
      ANNOUNCING.gauge(
          "herald_speaker_missing",
          "1 for each other node whose speaker is missing, by cause: node (it is down), speaker (it has failed) or update",
          "failed_node",
          "cause");
  public static final Metric PROXY_DOWN =
      ANNOUNCING.gauge(
          "herald_service_proxy_down",
          "1 for each node whose kube-proxy, or Cilium agent in its place, is not healthy",
          "failed_node");
  public static final Metric UPDATE_WAITING =
      ANNOUNCING.gauge(
          "herald_update_waiting",
          "1 for each node whose updated pod is not ready while earlier speakers remain; the oldest speaker reports it",
          "updated_node");
  public static final Metric TAKEOVER_SECONDS =
      ANNOUNCING.histogram(
          "herald_takeover_seconds",
          "Seconds from detecting a dead node to announcing its address, excluding the detection time");
  public static final Metric WITHDRAWN_PODS =
      ANNOUNCING.counter(
          "herald_withdrawn_pods_total", "Pods on dead nodes that this speaker marked not ready");
  public static final Metric ANSWERERS =
      ANNOUNCING.gauge(
          "herald_address_answerers",
          "Hosts, including this node, that claimed the address in the last 150 s; a lasting value above 1 is a conflict",
          "ip");
  public static final Metric CONFLICT =
      ANNOUNCING.gauge(
          "herald_address_conflict",
          "1 for each other host that claimed the address in the last 150 s; at most 4 per address",
          "ip",
          "mac");
  public static final Metric CONFLICTS =
      ANNOUNCING.counter(
          "herald_conflicts_total", "Frames in which another host claimed the address", "ip");
  public static final Metric CLIENT_UPDATES =
      ANNOUNCING.counter(
          "herald_client_updates_sent_total",
          "Unicast ARP and NDP updates sent to recent clients of the address",
          "ip");

  private static final Group INTERFACES =
      group("Interfaces", "On every node, for each interface that is open.");

  public static final Metric LINK_RECEIVED =
      INTERFACES.counter(
          "herald_link_received_frames_total",
          "ARP and NDP frames that the speaker captured on the interface",
          "interface");
  public static final Metric LINK_DROPPED =
      INTERFACES.counter(
          "herald_link_dropped_frames_total",
          "Frames lost because the capture buffer was full",
          "interface");
  public static final Metric LINK_FAILURES =
      INTERFACES.counter(
          "herald_link_send_failures_total", "Frames that the kernel refused to send", "interface");
  public static final Metric LINK_PROBLEMS =
      INTERFACES.gauge(
          "herald_link_problems", "Problems that keep this node from announcing; see /state");

  private static final Group HEARTBEAT = group("Peers", EVERY_NODE);

  public static final Metric PEERS =
      HEARTBEAT.gauge(
          "herald_peers",
          "Monitored speakers, by state: alive, suspected, leaving, unknown",
          "status");
  public static final Metric NODE_CHECK_FAILED =
      HEARTBEAT.gauge(
          "herald_node_check_failed",
          "1 for each node that this speaker sees failing a check: forwarding or kubelet",
          "failed_node",
          "check");
  public static final Metric NODE_CHECK_UNKNOWN =
      HEARTBEAT.gauge(
          "herald_node_check_unknown",
          "1 while the forwarding check cannot tell whether this speaker's node forwards traffic");
  public static final Metric HEARTBEAT_SENT =
      HEARTBEAT.counter("herald_hello_sent_total", "Heartbeats sent");
  public static final Metric HEARTBEAT_SEND_ERRORS =
      HEARTBEAT.counter(
          "herald_hello_send_errors_total", "Heartbeats that the kernel refused to send");
  public static final Metric HEARTBEAT_RECEIVED =
      HEARTBEAT.counter("herald_hello_received_total", "Authenticated heartbeats received");
  public static final Metric HEARTBEAT_REJECTED =
      HEARTBEAT.counter(
          "herald_hello_rejected_total",
          "Datagrams on the heartbeat port that were dropped, by reason",
          "reason");
  public static final Metric HEARTBEAT_REFUSALS =
      HEARTBEAT.counter(
          "herald_hello_refusals_total",
          "ICMP errors and refused connections from a speaker's port");
  public static final Metric HEARTBEAT_PROBES =
      HEARTBEAT.counter(
          "herald_hello_node_probes_total", "TCP probes sent to the nodes of silent speakers");
  public static final Metric HEARTBEAT_PROBES_ANSWERED =
      HEARTBEAT.counter(
          "herald_hello_node_probes_answered_total",
          "TCP probes that the node of a silent speaker answered, which gives that speaker more time");
  public static final Metric HEARTBEAT_STALLS =
      HEARTBEAT.counter(
          "herald_hello_stalls_total",
          "Pauses of this process, during which it suspended failure detection");

  private static final Group PROCESS = group("Process", EVERY_NODE);

  public static final Metric BUILD =
      PROCESS.gauge("herald_build_info", "Version of Herald and of Java", "version", "java");
  public static final Metric RUNTIME =
      PROCESS.gauge("herald_runtime_info", "Kind of speaker: jvm or native", "runtime");
  public static final Metric MEMBERS =
      PROCESS.gauge(
          "herald_cluster_members", "Members of this speaker's cluster; 0 before it joins");
  public static final Metric STARTS =
      PROCESS.counter(
          "herald_actor_system_starts_total",
          "Actor systems started in this process; more than 1 means that it rejoined");
  public static final Metric REJOINS =
      PROCESS.counter(
          "herald_cluster_rejoins_total",
          "Times this speaker left its cluster to merge with another");
  public static final Metric ERRORS =
      PROCESS.counter(
          "herald_errors_total",
          "Errors in this speaker's log, by the class that logged them",
          "logger");

  private Catalogue() {}

  public static Stream<Metric> metrics() {
    return GROUPS.stream().flatMap(group -> group.metrics().stream());
  }

  private static Group group(String title, String where) {
    Group group = new Group(title, where, new ArrayList<>());
    GROUPS.add(group);
    return group;
  }

  /**
   * A group of related metrics, which is one section of {@code docs/metrics.md}. {@code where} is
   * the sentence that says which nodes export them.
   */
  record Group(String title, String where, List<Metric> metrics) {

    private Metric counter(String name, String help, String... labels) {
      return add(new Metric(name, Type.COUNTER, List.of(labels), help));
    }

    private Metric gauge(String name, String help, String... labels) {
      return add(new Metric(name, Type.GAUGE, List.of(labels), help));
    }

    private Metric histogram(String name, String help) {
      return add(new Metric(name, Type.HISTOGRAM, List.of(), help));
    }

    private Metric add(Metric metric) {
      metrics.add(metric);
      return metric;
    }
  }
}
