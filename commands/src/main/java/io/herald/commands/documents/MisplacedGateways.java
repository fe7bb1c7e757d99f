package io.herald.commands.documents;

import io.herald.configuration.Spelling;
import io.herald.model.config.AddressPool;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Json;
import java.util.ArrayList;
import java.util.List;

/**
 * Warns about a {@code herald.io/gateway} annotation that has no effect, because it is misspelled,
 * is written as a label, or is on an object other than an IPAddressPool.
 */
final class MisplacedGateways {
  private MisplacedGateways() {}

  static List<ConfigurationProblem> of(Document document) {
    List<ConfigurationProblem> problems = new ArrayList<>();
    for (String place : List.of("annotations", "labels")) {
      boolean isRightPlace = document.kind().equals("IPAddressPool") && place.equals("annotations");
      for (String key : Json.child(document.metadata(), place).keySet()) {
        if (meansGateway(key) && !(isRightPlace && key.equals(AddressPool.GATEWAY))) {
          problems.add(
              ConfigurationProblem.warning(
                  document.ref(),
                  "metadata." + place + "." + key,
                  "has no effect",
                  "give the IPAddressPool the annotation " + AddressPool.GATEWAY));
        }
      }
    }
    return problems;
  }

  private static boolean meansGateway(String key) {
    String own = key.replaceFirst("^metallb\\.(io|universe\\.tf)/", "herald.io/");
    return own.equals(AddressPool.GATEWAY) || Spelling.isNearly(own, AddressPool.GATEWAY);
  }
}
