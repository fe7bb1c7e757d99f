package io.herald.datapath.pods.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.ThreeNodes;
import io.herald.datapath.pods.ledger.Detour;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Properties of the script. ServedRulesIT runs it in a kernel, which has no IPVS. */
class DetourRulesTest {
  private static List<String> script(boolean selective, boolean affinity) {
    var detour =
        new Detour(
            IpAddress.parse("10.9.0.1"),
            ThreeNodes.WEB,
            selective,
            affinity,
            List.of(pod(1), pod(2)),
            List.of(pod(3)));
    return DetourRules.script(List.of(detour)).lines().toList();
  }

  private static Pod pod(int node) {
    return new Pod(IpAddress.parse("10.244." + node + ".2"), 8080, "node" + node);
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, numgen random mod 2",
    "true,  false, numgen random mod 2",
    "true,  true,  jhash ip saddr mod 2"
  })
  void pod_isChosenByTheClientsAddress_onlyWithAffinity(
      boolean selective, boolean affinity, String choice) {
    assertThat(script(selective, affinity))
        .filteredOn(line -> line.endsWith("goto translate4"))
        .singleElement()
        .asString()
        .contains(choice);
  }

  @Test
  void noChain_usesTheForwardHook_whichIpvsBypasses() {
    assertThat(script(true, false))
        .filteredOn(line -> line.contains(" hook "))
        .isNotEmpty()
        .noneMatch(line -> line.contains("hook forward"));
  }
}
