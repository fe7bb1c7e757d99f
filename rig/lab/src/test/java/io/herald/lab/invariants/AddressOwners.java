package io.herald.lab.invariants;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import io.herald.model.snapshot.ServiceAnnotation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Follows the changes of Services, and reports each address that one gets while another has it
 * without the same sharing key. Thread-safe.
 */
public final class AddressOwners {
  private record Owner(List<String> addresses, String sharingKey) {}

  private final Map<String, Owner> services = new HashMap<>();

  /** The Services as they were before the latest list, except those that have changed since. */
  private final Map<String, Owner> beforeList = new HashMap<>();

  /** Records a watch event, or an item of a list as {@code ADDED}. */
  public synchronized void onChange(String type, ObjectNode service) {
    String name =
        Json.text(service, "metadata", "namespace") + "/" + Json.text(service, "metadata", "name");
    Owner before = services.remove(name);
    if (!type.equals("ADDED")) {
      beforeList.remove(name);
    }
    if (type.equals("DELETED")) {
      return;
    }
    Owner now =
        new Owner(
            service.at("/status/loadBalancer/ingress").findValuesAsText("ip"), sharingKey(service));
    now.addresses().stream()
        .filter(address -> before == null || !before.addresses().contains(address))
        .forEach(address -> check(name, address, now.sharingKey()));
    services.put(name, now);
  }

  /** Prepares for a fresh list, which omits the Services that were deleted in the meantime. */
  public synchronized void beginList() {
    beforeList.putAll(services);
    services.clear();
  }

  /** Returns the addresses of all Services. */
  synchronized List<String> addresses() {
    return services.values().stream()
        .flatMap(owner -> owner.addresses().stream())
        .distinct()
        .toList();
  }

  private boolean hadBeforeList(String name, String address) {
    return beforeList.containsKey(name) && beforeList.get(name).addresses().contains(address);
  }

  private void check(String name, String address, String sharingKey) {
    services.forEach(
        (other, owner) -> {
          // If both Services had the address before the list, the pair was already checked when the
          // second Service got the address.
          if (owner.addresses().contains(address)
              && !(hadBeforeList(name, address) && hadBeforeList(other, address))
              && (sharingKey.isEmpty() || !sharingKey.equals(owner.sharingKey()))) {
            Invariants.report(
                "%s got the address %s, which belongs to %s".formatted(name, address, other));
          }
        });
  }

  private static String sharingKey(ObjectNode service) {
    return ServiceAnnotation.ALLOW_SHARED_IP.keys().stream()
        .map(key -> Json.text(service, "metadata", "annotations", key))
        .filter(value -> !value.isEmpty())
        .findFirst()
        .orElse("");
  }
}
