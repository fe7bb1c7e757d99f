package io.herald.model.config;

import io.herald.model.meta.LabelSelector;
import java.util.List;
import java.util.Set;

/**
 * The field {@code spec.serviceAllocation} of an IPAddressPool, which restricts the pool to certain
 * Services. If namespaces are given by name or by selector, a Service must be in one of them. If
 * there are Service selectors, it must also match one of those.
 *
 * @param priority the order in which matching pools are tried. Lower numbers come first, except
 *     that 0 comes last
 */
public record ServiceAllocation(
    long priority,
    Set<String> namespaces,
    List<LabelSelector> namespaceSelectors,
    List<LabelSelector> serviceSelectors) {

  public ServiceAllocation {
    namespaces = Set.copyOf(namespaces);
    namespaceSelectors = List.copyOf(namespaceSelectors);
    serviceSelectors = List.copyOf(serviceSelectors);
  }
}
