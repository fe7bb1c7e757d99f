package io.herald.commands.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Scene;
import org.junit.jupiter.api.Test;

class NodeRulesNotesTest {
  @Test
  void explain_namesTheMacAddress_theServicesOwnSkippedPods_andPing() {
    Scene scene =
        new Scene()
            .with(
                """
        apiVersion: v1
        kind: Service
        metadata: {name: web, namespace: default}
        spec: {type: LoadBalancer, ports: [{port: 80}], loadBalancerSourceRanges: [10.0.0.0/8]}
        status:
          loadBalancer: {ingress: [{ip: 192.168.1.210}]}
          conditions: [{type: VirtualMAC, status: "False", reason: PathNotVerified, message: filtered}]
        """)
            .speaker(
                "n1",
                """
        "rules": {"pinged": 2, "skipped": [
          {"address": "192.168.1.210", "pods": 2}, {"address": "192.168.1.211", "pods": 5}]}
        """)
            .speaker("n2", "");
    var web = scene.cluster().facts().snapshot().services().values().iterator().next();

    assertThat(NodeRulesNotes.explain(web, scene.asked()))
        .containsExactly(
            "Its MAC address may change in a failover: filtered",
            "n1 skips 2 of its pods, which are on dead nodes.",
            "While it is announced, it answers ping from its source ranges, except from the announcing node and its pods.");
  }
}
