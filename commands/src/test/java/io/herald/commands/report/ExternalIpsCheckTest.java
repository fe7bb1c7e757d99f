package io.herald.commands.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.json.Json;
import io.herald.model.problem.Problem;
import io.herald.model.snapshot.ServiceKey;
import org.junit.jupiter.api.Test;

class ExternalIpsCheckTest {
  private final ExternalIpsCheck check = new ExternalIpsCheck();

  private void add(String namespace, String name, String externalIp, String ingress) {
    check.add(
        Json.parse(
            """
            {"metadata": {"namespace": "%s", "name": "%s"}, "spec": {"externalIPs": ["%s"]},
             "status": {"loadBalancer": {"ingress": [{"ip": "%s"}]}}}
            """
                .formatted(namespace, name, externalIp, ingress)));
  }

  @Test
  void addressOfAnotherNamespace_isReportedToBothServices() {
    add("team", "thief", "2001:DB8:0::1", "");
    add("shop", "web", "", "2001:db8::1");
    add("shop", "own-namespace", "2001:db8::1", "");
    add("shop", "dns", "", "192.0.2.1");
    add("team", "sharer", "192.0.2.1", "192.0.2.1");
    add("team", "unrelated", "192.0.2.9", "");

    assertThat(check.findings(ServiceKey.parse("shop/web")))
        .isEqualTo(check.findings(ServiceKey.parse("team/thief")))
        .singleElement()
        .extracting(Problem::message)
        .asString()
        .contains("2001:db8::1, the address of shop/web");
    assertThat(check.findings()).hasSize(1);
    assertThat(check.findings(ServiceKey.parse("team/unrelated"))).isEmpty();
  }
}
