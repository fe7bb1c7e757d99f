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

  /**
   * Records a watch event. The addresses in a Service's first event are recorded but not checked,
   * because they were assigned earlier.
   */
  public synchronized void onChange(String type, ObjectNode service) {
    String name =
        Json.text(service, "metadata", "namespace") + "/" + Json.text(service, "metadata", "name");
    Owner before = services.remove(name);
    if (type.equals("DELETED")) {
      return;
    }
    Owner now =
        new Owner(
            service.at("/status/loadBalancer/ingress").findValuesAsText("ip"), sharingKey(service));
    now.addresses().stream()
        .filter(address -> before != null && !before.addresses().contains(address))
        .forEach(address -> check(name, address, now.sharingKey()));
    services.put(name, now);
  }

  public synchronized void clear() {
    services.clear();
  }

  private void check(String name, String address, String sharingKey) {
    services.forEach(
        (other, owner) -> {
          if (owner.addresses().contains(address)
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
