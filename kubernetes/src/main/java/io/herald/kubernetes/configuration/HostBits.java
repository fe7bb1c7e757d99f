package io.herald.kubernetes.configuration;

import io.herald.actors.config.ConfigurationProblem;
import io.herald.actors.config.ConfigurationProblem.Severity;
import io.herald.actors.net.Cidr;
import java.util.List;

/**
 * Warns about a CIDR with host bits, such as 10.0.0.240/24, which means the whole network. It is
 * valid, so only {@code herald check} reports it and a running speaker does not.
 */
public final class HostBits {

  private HostBits() {}

  /** Returns the warnings about an IPAddressPool. */
  public static List<ConfigurationProblem> of(ResourceSource pool) {
    Problems problems = new Problems(pool.ref());
    check(Fields.ofResource(pool.spec(), "spec", problems));
    return warnings(problems);
  }

  /** Returns the warnings about the pools of a ConfigMap. */
  public static List<ConfigurationProblem> of(ConfigMapSource configMap) {
    Problems problems = new Problems(configMap.ref());
    Value root = YamlTree.parse(configMap.text().orElse(""), new Problems(configMap.ref()));
    Fields.of(root, "", problems).maps("address-pools").forEach(HostBits::check);
    return warnings(problems);
  }

  /** Drops the errors, which the readers already report. */
  private static List<ConfigurationProblem> warnings(Problems problems) {
    return problems.found().stream().filter(problem -> !problem.isError()).toList();
  }

  private static void check(Fields pool) {
    List<String> texts = pool.texts("addresses");
    for (int i = 0; i < texts.size(); i++) {
      Cidr cidr;
      try {
        cidr = Cidr.parse(texts.get(i).strip());
      } catch (IllegalArgumentException e) {
        continue; // This is a range, or an error that the readers report.
      }
      if (!cidr.address().equals(cidr.network())) {
        pool.itemProblem(
            Severity.WARNING,
            "addresses",
            i,
            "%s has host bits set and means the whole network, %s".formatted(cidr, cidr.range()),
            "write %s/%d for that, or a range such as %s-%s"
                .formatted(
                    cidr.network(), cidr.prefixLength(), cidr.address(), cidr.range().last()));
      }
    }
  }
}
