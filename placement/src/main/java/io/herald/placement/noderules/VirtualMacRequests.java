package io.herald.placement.noderules;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.VirtualMacUse;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.report.VirtualMacStatus;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.AddressHolders;
import io.herald.placement.spread.SpreadInput;
import io.herald.placement.spread.SpreadSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the addresses that get a virtual MAC address, which Services request with {@code
 * herald.io/virtual-mac}, and computes each such Service's condition {@code VirtualMAC}. An
 * instance describes one state of the cluster.
 *
 * <p>One request makes every node send from a second MAC address, which can trip a switch's port
 * security. The administrator must therefore name the pools in which requests are granted. If none
 * is named, only the Services whose condition shows an earlier grant keep theirs.
 */
public final class VirtualMacRequests {
  /**
   * The most addresses that can have a virtual MAC address. Each one causes periodic broadcasts,
   * and needs an entry in the network card's unicast filter.
   */
  public static final int MAX_ADDRESSES = 64;

  /** The entry in the list of pools that allows every address, also one that is in no pool. */
  private static final String ALL_POOLS = "*";

  private static final String INVALID_ANNOTATION = "InvalidAnnotation";
  private static final String NOT_ENABLED = "NotEnabled";
  private static final String POOL_NOT_ALLOWED = "PoolNotAllowed";

  /**
   * The reasons that refuse a request itself. Every other reason means that the request was
   * allowed, even if the nodes cannot use the virtual MAC address at the moment.
   */
  private static final Set<String> DENIALS =
      Set.of(INVALID_ANNOTATION, NOT_ENABLED, POOL_NOT_ALLOWED);

  private final SpreadInput input;
  private final SpreadSettings settings;
  private final Map<MacAddress, IpAddress> granted = new HashMap<>();
  private final Map<ServiceKey, ServiceCondition> conditions = new HashMap<>();

  /**
   * Decides which addresses get a virtual MAC address. If there are too many requests, the oldest
   * Services win. A shared address gets one if any of its Services requests it.
   */
  public VirtualMacRequests(SpreadInput input, SpreadSettings settings) {
    this.input = input;
    this.settings = settings;
    List<Service> asking =
        input.snapshot().services().values().stream()
            .filter(service -> !value(service).equalsIgnoreCase("false"))
            .sorted(Comparator.comparing(Service::created).thenComparing(Service::key))
            .toList();
    if (!asking.isEmpty()) {
      AddressHolders holders =
          new AddressHolders(input.snapshot().nodes(), input.speakers().values());
      asking.forEach(service -> conditions.put(service.key(), decide(service, holders)));
    }
  }

  public Set<IpAddress> addresses() {
    return Set.copyOf(granted.values());
  }

  /**
   * Returns the condition {@code VirtualMAC} of each Service that has {@code herald.io/virtual-mac}
   * with a value other than "false".
   */
  public Map<ServiceKey, ServiceCondition> conditions() {
    return conditions;
  }

  private static String value(Service service) {
    return service.annotations().getOrDefault(ServiceAnnotation.VIRTUAL_MAC.key(), "false").strip();
  }

  private ServiceCondition decide(Service service, AddressHolders holders) {
    if (!value(service).equalsIgnoreCase("true")) {
      return refusal(
          INVALID_ANNOTATION,
          "metadata.annotations.%s is \"%s\"; write \"true\" or \"false\""
              .formatted(ServiceAnnotation.VIRTUAL_MAC.key(), value(service)));
    }
    // These two checks come before any other reason, which would count as a grant in the next pass.
    if (!settings.enabled()) {
      return refusal(
          NOT_ENABLED,
          "virtual MAC addresses are turned off; docs/spreading.md says how to turn them on with spreading");
    }
    if (settings.virtualMacPools().isEmpty() && !wasAllowed(service)) {
      return refusal(
          POOL_NOT_ALLOWED,
          "no pool allows virtual MAC addresses; have an administrator name this Service's pool in the speakers' setting herald.virtual-macs.pools");
    }
    List<Assignment> planned =
        Stream.concat(service.ingress().stream(), service.externalIps().stream())
            .distinct()
            .flatMap(address -> input.plan().assignment(address).stream())
            .filter(assignment -> assignment.services().contains(service.key()))
            .toList();
    List<ServiceCondition> refusals = new ArrayList<>();
    for (Assignment assignment : planned) {
      grant(assignment.address(), holders)
          .or(() -> whyNotInUse(assignment))
          .ifPresent(refusals::add);
    }
    if (planned.isEmpty()) {
      return notAnnounced();
    }
    String macs =
        planned.stream()
            .map(
                assignment ->
                    assignment.address() + " is at " + VirtualMacUse.macOf(assignment.address()))
            .collect(Collectors.joining(", "));
    return refusals.stream()
        .findFirst()
        .orElse(new ServiceCondition(ServiceCondition.VIRTUAL_MAC, true, "PathVerified", macs));
  }

  private Optional<ServiceCondition> grant(IpAddress address, AddressHolders holders) {
    if (isOutsideNamedPools(address)) {
      return Optional.of(
          refusal(
              POOL_NOT_ALLOWED,
              address
                  + " is in none of the pools that the speakers' setting herald.virtual-macs.pools names; use an address from one of them, or have an administrator add this pool"));
    }
    if (!holders.of(address).isEmpty()) {
      return Optional.of(
          refusal(
              "AddressOnNode",
              "a node has "
                  + address
                  + " on an interface, and its kernel answers with its own MAC address"));
    }
    MacAddress mac = VirtualMacUse.macOf(address);
    if (granted.size() < MAX_ADDRESSES) {
      granted.putIfAbsent(mac, address);
    }
    return address.equals(granted.get(mac))
        ? Optional.empty()
        : Optional.of(
            refusal(
                "LimitReached",
                "at most "
                    + MAX_ADDRESSES
                    + " addresses can have a virtual MAC address; remove the annotation from another Service"));
  }

  /** Tenants cannot forge the condition, because Kubernetes' roles let them only read a status. */
  private static boolean wasAllowed(Service service) {
    ServiceCondition stored = service.conditions().get(ServiceCondition.VIRTUAL_MAC);
    return stored != null && !DENIALS.contains(stored.reason());
  }

  private boolean isOutsideNamedPools(IpAddress address) {
    Set<String> pools = settings.virtualMacPools();
    return !pools.isEmpty()
        && !pools.contains(ALL_POOLS)
        && input.snapshot().configuration().filter(all -> all.isInAny(pools, address)).isEmpty();
  }

  /**
   * Returns a false condition {@code VirtualMAC} if the nodes cannot use the address's virtual MAC
   * address, or do not use it yet. The standbys must be able to use it as well as the owner, since
   * a takeover would otherwise change the MAC address.
   */
  private Optional<ServiceCondition> whyNotInUse(Assignment planned) {
    Optional<String> lacking =
        input.speakers().values().stream()
            .filter(speaker -> !speaker.hasNodeRules() && !input.down().contains(speaker.node()))
            .map(SpeakerReport::node)
            .min(Comparator.naturalOrder());
    if (lacking.isPresent()) {
      return Optional.of(
          refusal(
              NOT_ENABLED,
              "the speaker on "
                  + lacking.get()
                  + " lacks NET_ADMIN; docs/spreading.md says how to grant it with spreading"));
    }
    if (planned.owner().isEmpty()) {
      return Optional.of(notAnnounced());
    }
    String owner = planned.owner().get().node();
    return planned.candidates().stream()
        .flatMap(candidate -> whyNotInUse(planned.address(), candidate).stream())
        .findFirst()
        .or(
            () ->
                status(owner).inUse().containsKey(planned.address())
                    ? Optional.empty()
                    : Optional.of(
                        refusal(
                            "Verifying",
                            "Herald is still checking whether the network passes virtual MAC addresses from "
                                + owner
                                + "; no other node has returned its probes yet")));
  }

  private Optional<ServiceCondition> whyNotInUse(IpAddress address, Candidate candidate) {
    VirtualMacStatus status = status(candidate.node());
    if (!status.problem().isEmpty()) {
      return Optional.of(
          refusal(
              "NodeUnsupported",
              candidate.node() + " cannot load the node rules: " + status.problem()));
    }
    List<Link> interfaces =
        Optional.ofNullable(input.speakers().get(candidate.node()))
            .map(SpeakerReport::links)
            .orElse(List.of());
    return new VirtualMacUse(Set.of(), status.links(), Map.of(), interfaces)
        .link(address, candidate.links())
        .filter(link -> !status.links().get(link))
        .map(
            link ->
                refusal(
                    "PathNotVerified",
                    "the network drops foreign MAC addresses on %s of %s, which therefore announces with its own; Wi-Fi, port security or a hypervisor's MAC filter would cause this"
                        .formatted(link, candidate.node())));
  }

  private VirtualMacStatus status(String node) {
    return Optional.ofNullable(input.speakers().get(node))
        .flatMap(SpeakerReport::nodeRules)
        .map(NodeRulesStatus::virtualMacs)
        .orElse(VirtualMacStatus.NONE);
  }

  private static ServiceCondition notAnnounced() {
    return refusal("NotAnnounced", "no node announces the Service at layer 2");
  }

  private static ServiceCondition refusal(String reason, String message) {
    return new ServiceCondition(ServiceCondition.VIRTUAL_MAC, false, reason, message);
  }
}
