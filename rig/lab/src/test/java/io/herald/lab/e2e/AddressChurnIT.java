package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.apiserver.json.Json;
import io.herald.model.testing.NeedsRoot;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Tests what Herald remembers while one namespace creates and deletes many Services. */
@NeedsRoot
@EnabledIfSystemProperty(named = "herald.long", matches = "true")
class AddressChurnIT {
  private static final int ROUNDS = 40;
  private static final int PER_ROUND = 500;

  /** The pool has no advertisement, because only its allocation matters. */
  private static final String SET_UP =
      """
      apiVersion: v1
      kind: Namespace
      metadata: {name: churn}
      ---
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: large, namespace: herald-system}
      spec: {addresses: [10.64.0.0/16]}
      """;

  @Test
  void oneNamespaceDeletes20000Services_theStoreStaysBounded_andOthersKeepTheirClaims()
      throws IOException {
    try (var cluster = Cluster.start(2)) {
      var api = cluster.lab().api();
      cluster.configure(SET_UP);
      cluster.expect().awaitPools(Set.of("large"));
      cluster.configure(Cluster.service("kept"));
      String kept = cluster.lab().awaitAddress("default", "kept", Cluster.WAIT_TIMEOUT);
      api.delete("v1", "Service", "default", "kept");

      for (int round = 0; round < ROUNDS; round++) {
        List<String> names =
            IntStream.range(round * PER_ROUND, (round + 1) * PER_ROUND)
                .mapToObj(number -> "s" + number)
                .toList();
        names.forEach(
            name ->
                cluster.configure(
                    Cluster.service(name, "allocateLoadBalancerNodePorts: false")
                        .replace("namespace: default", "namespace: churn")));
        names.forEach(
            name ->
                assertThat(cluster.lab().awaitAddress("churn", name, Cluster.WAIT_TIMEOUT))
                    .isNotEqualTo(kept));
        names.forEach(name -> api.delete("v1", "Service", "churn", name));
      }

      await()
          .untilAsserted(
              () ->
                  assertThat(claimants(cluster))
                      .contains("default/kept", "churn/s19999")
                      .hasSize(1001));
      System.out.printf(
          "figure: %d writes of the store for %d deletions%n",
          storeWrites(cluster), ROUNDS * PER_ROUND + 1);
      assertThat(storeWrites(cluster)).isLessThan(ROUNDS * PER_ROUND);
      cluster.configure(Cluster.service("kept"));
      assertThat(cluster.lab().awaitAddress("default", "kept", Cluster.WAIT_TIMEOUT))
          .isEqualTo(kept);
    }
  }

  private static List<String> claimants(Cluster cluster) throws IOException {
    var secret =
        cluster.lab().api().get("v1", "Secret", Cluster.HERALD, "herald-addresses").orElseThrow();
    byte[] packed = Base64.getDecoder().decode(Json.text(secret, "data", "claims.json.gz"));
    try (var json = new GZIPInputStream(new ByteArrayInputStream(packed))) {
      return Json.read(new String(json.readAllBytes(), StandardCharsets.UTF_8))
          .findValuesAsText("service");
    }
  }

  private static long storeWrites(Cluster cluster) {
    return cluster.lab().api().calls().counts().entrySet().stream()
        .filter(
            call ->
                call.getKey().name().equals("herald-addresses")
                    && !call.getKey().verb().equals("get"))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }
}
