package io.herald.configuration;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Names and checks {@code bgpextras}, the ConfigMap in which MetalLB's users put raw lines of FRR
 * configuration.
 */
public final class BgpExtras {
  public static final String NAME = "bgpextras";
  public static final String KEY = "extras";

  private BgpExtras() {}

  /**
   * Returns a warning if the raw FRR configuration in {@code text} defines route maps whose names
   * end in {@code -out} and never refers to them. Such lines are meant to extend MetalLB's outbound
   * route maps. They have no effect here, because Herald attaches route maps with other names.
   */
  public static Optional<ConfigurationProblem> warning(ObjectRef object, String text) {
    Set<String> outbound = new TreeSet<>();
    Set<String> used = new HashSet<>();
    for (String line : text.lines().toList()) {
      List<String> words = List.of(line.strip().split("\\s+", -1));
      if (words.size() > 1 && words.get(0).equals("route-map") && words.get(1).endsWith("-out")) {
        outbound.add(words.get(1));
      } else {
        used.addAll(words);
      }
    }
    outbound.removeAll(used);
    return outbound.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ConfigurationProblem.warning(
                object,
                "data." + KEY,
                "Herald does not use MetalLB's outbound route maps, so these have no effect: "
                    + String.join(", ", outbound),
                "set peers, communities and localPref in a BGPAdvertisement, or apply the policy on the router"));
  }
}
