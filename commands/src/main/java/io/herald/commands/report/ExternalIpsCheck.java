package io.herald.commands.report;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds the Services whose {@code spec.externalIPs} name the address of a load balancer in another
 * namespace. kube-proxy may send that address's clients to such a Service, whatever Herald
 * announces. The check reads the Services itself, because the speakers keep only a part of each.
 */
public final class ExternalIpsCheck {

  private final Map<IpAddress, Set<ServiceKey>> holders = new HashMap<>();
  private final Map<ServiceKey, List<IpAddress>> externalIps = new TreeMap<>();

  /** Reads all Services. If the user may not list them, the check is skipped with a note. */
  public static ExternalIpsCheck read(ClusterAccess cluster, Consumer<String> note)
      throws AccessException {
    var check = new ExternalIpsCheck();
    try {
      cluster.each("/api/v1/services", Map.of(), check::add);
    } catch (AccessException e) {
      if (!e.isUnauthorizedOrForbidden()) {
        throw e;
      }
      note.accept("skipped the check of externalIPs: " + e.getMessage());
    }
    return check;
  }

  void add(JsonObject service) {
    var key =
        new ServiceKey(
            Json.text(service, "metadata", "namespace"), Json.text(service, "metadata", "name"));
    parse(
            Json.objects(service, "status", "loadBalancer", "ingress").stream()
                .map(entry -> Json.text(entry, "ip")))
        .forEach(address -> holders.computeIfAbsent(address, unused -> new TreeSet<>()).add(key));
    List<IpAddress> named = parse(Json.texts(service, "spec", "externalIPs").stream());
    if (!named.isEmpty()) {
      externalIps.put(key, named);
    }
  }

  private static List<IpAddress> parse(Stream<String> texts) {
    return texts.flatMap(text -> IpAddress.tryParse(text).stream()).distinct().toList();
  }

  /** Returns the problems of all Services. */
  public List<Problem> findings() {
    return findings((naming, holder) -> true);
  }

  /** Returns the problems in which this Service names an address, or has the named one. */
  public List<Problem> findings(ServiceKey service) {
    return findings((naming, holder) -> naming.equals(service) || holder.equals(service));
  }

  private List<Problem> findings(BiPredicate<ServiceKey, ServiceKey> concerns) {
    List<Problem> problems = new ArrayList<>();
    externalIps.forEach(
        (naming, addresses) -> {
          for (IpAddress address : addresses) {
            Set<ServiceKey> all = holders.getOrDefault(address, Set.of());
            all.stream()
                .filter(holder -> !all.contains(naming))
                .filter(holder -> !holder.namespace().equals(naming.namespace()))
                .filter(holder -> concerns.test(naming, holder))
                .findFirst()
                .ifPresent(holder -> problems.add(problem(naming, address, holder)));
          }
        });
    return Problem.summarize(problems);
  }

  private static Problem problem(ServiceKey naming, IpAddress address, ServiceKey holder) {
    return Problem.warning(
        ProblemCode.EXTERNAL_IP_OF_OTHER_NAMESPACE,
        new ObjectRef("v1", "Service", naming.namespace(), naming.name(), "").toString(),
        "its spec.externalIPs name %s, the address of %s, so kube-proxy can send that Service's clients to it"
            .formatted(address, holder),
        "remove the address from its spec.externalIPs, and forbid that field to tenants (see docs/security.md)");
  }
}
