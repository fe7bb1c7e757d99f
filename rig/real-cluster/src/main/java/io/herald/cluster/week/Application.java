package io.herald.cluster.week;

import io.herald.cluster.spread.Target.Policy;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The configuration of a Deployment, and of the Service of the same name in front of it. */
public record Application(String name, Policy policy, Traffic traffic, int replicas, boolean ipv6) {
  /** What the Service carries. */
  public enum Traffic {
    TCP,
    UDP,
    /** TCP with {@code sessionAffinity: ClientIP}. */
    AFFINITY
  }

  /** Returns every combination of policy, traffic, and one or two replicas. A third use IPv6. */
  static List<Application> all() {
    var all = new ArrayList<Application>();
    for (var policy : Policy.values()) {
      for (int replicas = 1; replicas <= 2; replicas++) {
        for (var traffic : Traffic.values()) {
          var name = (policy + "-" + traffic + "-" + replicas).toLowerCase(Locale.ROOT);
          boolean ipv6 = (policy.ordinal() + replicas + traffic.ordinal()) % 3 == 0;
          all.add(new Application(name, policy, traffic, replicas, ipv6));
        }
      }
    }
    return List.copyOf(all);
  }
}
