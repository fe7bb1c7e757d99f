package io.herald.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.allocator.explain.AddressList;
import io.herald.allocator.explain.DecisionPass;
import io.herald.allocator.explain.ServiceExplainer;
import io.herald.commands.FakeCluster.Answer;
import io.herald.model.api.AddressClaim;
import io.herald.model.api.Move;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code addresses} and {@code explain ADDRESS}, and the allocator's list behind them. */
@Tag("io")
class AddressesCommandTest {
  private static final Instant NIGHT = Instant.parse("2027-01-07T03:00:00Z");
  private static final List<Move> MOVES = List.of(new Move("n2", "n1", NIGHT, "no carrier"));
  private static final String COUNTS = ", \"connectionsByAddress\": {\"192.168.1.210\": 13}";

  @TempDir private Path folder;
  private List<Move> moves = MOVES;
  private String counts = COUNTS;
  private boolean lists = true;
  private String out = "";
  private String err = "";

  private static String pool(String spec, String reservations) {
    return Scene.POOL
        .replace("addresses: [192.168.1.210/32]", spec)
        .replace(
            "herald-system}",
            reservations.isEmpty()
                ? "herald-system}"
                : "herald-system, annotations: {herald.io/reservations: '" + reservations + "'}}");
  }

  private static DecisionPass pass(String... objects) {
    return new Scene()
        .speakers()
        .with(Scene.ADVERTISEMENT, Scene.ENDPOINTS)
        .with(objects)
        .cluster()
        .pass();
  }

  private static DecisionPass withClaim(DecisionPass pass) {
    var claim =
        new AddressClaim(
            List.of(IpAddress.parse("192.168.1.211")), NIGHT, AddressClaim.Kind.DELETED);
    return new DecisionPass(
        pass.allocationSettings().withClaims(Map.of(new ServiceKey("shop", "cart"), claim)),
        pass.allocation(),
        pass.placementSettings(),
        pass.input(),
        pass.placement(),
        pass.routing(),
        pass.unannounced(),
        pass.leftOut(),
        pass.deadNodes());
  }

  /** Runs a command against one speaker, whose answer has the fields of all its pages. */
  private int herald(String line) throws IOException {
    String pool = pool("addresses: [192.168.1.210-192.168.1.220]", "192.168.1.215=dns/primary");
    DecisionPass pass = withClaim(pass(pool, Scene.WEB));
    var list = Records.write(new AddressList(pass).answer(address -> moves)).getAsJsonObject();
    String owner =
        pass.placement().plan().assignments().values().iterator().next().candidates().get(0).node();
    var service =
        Records.write(
            ServiceExplainer.explain(pass, new ServiceKey("default", "web"), address -> moves)
                .orElseThrow());
    var decisions = new ArrayDeque<>(List.of(list, list, service));
    try (var cluster =
        new FakeCluster(
            (pod, token) ->
                new Answer(
                    200,
                    """
                    {"allocator": {"holding": true}, "announced": [{"address": "192.168.1.210"}], "decision": %s%s}
                    """
                        .formatted(
                            lists
                                ? (decisions.size() > 1 ? decisions.remove() : decisions.element())
                                : "{}",
                            counts)
                        .replace("\"planned\":\"" + owner, "\"planned\":\"n1")))) {
      cluster.speaker("n1", "", "");
      cluster.put("services/web", Scene.WEB);
      cluster.put("ipaddresspools/lan", pool);
      cluster.put(
          "servicel2statuses/a",
          "{metadata: {creationTimestamp: '2027-01-01T00:00:00Z'}, status: {node: n1, serviceName: web, serviceNamespace: default}}");
      Commands commands = new Commands(folder);
      int status = commands.herald((line + " " + cluster.option(folder)).split(" "));
      out = commands.out().replaceAll(" +", " ");
      err = commands.err();
      return status;
    }
  }

  @Test
  void table_hasEveryKindOfAddress() throws IOException {
    moves = List.of();
    assertThat(herald("addresses")).as(err).isZero();
    assertThat(out.lines())
        .containsExactly(
            "ADDRESS POOL STATE SERVICES NODE SINCE CONNECTIONS NOTE",
            "192.168.1.210 lan used default/web n1 2027-01-01T00:00:00Z 13 -",
            "192.168.1.211 lan remembered shop/cart - 2027-01-07T03:00:00Z - Service deleted; kept until 2027-01-08T03:00:00Z",
            "192.168.1.215 lan reserved dns/primary - - - -",
            "192.168.1.212-192.168.1.214 lan free - - - - -",
            "192.168.1.216-192.168.1.220 lan free - - - - -");
  }

  @Test
  void connections_notCounted_areUnknownAndNotZero() throws IOException {
    counts = ", \"connectionsByAddress\": null";
    herald("addresses -n default");
    assertThat(out.strip()).endsWith(" unknown -");
    herald("addresses -n default -o json");
    assertThat(Json.objects(Json.parse(out), "addresses").get(0).keySet())
        .contains("nodes", "since")
        .doesNotContain("connections");
  }

  @Test
  void allocator_withoutTheList_givesAnEstimateThatSaysSo() throws IOException {
    lists = false;
    assertThat(herald("addresses")).isEqualTo(2);
    assertThat(err).contains("estimated");
    assertThat(out).contains("192.168.1.215 lan reserved");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          addresses lan         | 0 | 192.168.1.216-192.168.1.220
          addresses wan         | 2 | the pools are: lan
          addresses -n dns      | 0 | NOTE 192.168.1.215 lan reserved
          addresses -n sho      | 0 | No addresses found.
          explain 192.168.1.211 | 1 | is remembered for shop/cart: Service deleted
          explain 192.168.1.215 | 1 | is reserved for dns/primary
          explain 192.168.1.213 | 1 | is in a free range of pool lan
          explain fd00::1       | 1 | no pool offers it
          """)
  void command_answers(String line, int status, String expected) throws IOException {
    assertThat(herald(line)).as(err).isEqualTo(status);
    assertThat(out.replace('\n', ' ') + err).contains(expected);
  }

  @Test
  void explain_addressOfAService_showsItsMoves() throws IOException {
    herald("explain 192.168.1.210");
    assertThat(out)
        .as(err)
        .contains("default/web", "192.168.1.210 2027-01-07T03:00:00Z n2 n1 no carrier");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          addresses: [192.168.1.210/32]                                 | ''
          addresses: [192.168.1.209-192.168.1.211]                      | 192.168.1.209 192.168.1.211
          addresses: [192.168.1.0/24], avoidBuggyIPs: true              | 192.168.1.1-192.168.1.209 192.168.1.211-192.168.1.254
          addresses: [192.168.1.210/32, 10.0.0.255-10.0.1.0], avoidBuggyIPs: true | ''
          addresses: ["fd00::/64", 192.168.1.210/32]                    | fd00::-fd00::ffff:ffff:ffff:ffff
          """)
  void freeRanges_areWhatRemains(String spec, String expected) {
    var list = new AddressList(pass(pool(spec, ""), Scene.WEB));
    assertThat(String.join(" ", list.free(list.pools().get(0)))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          210 | ''                        | ''                                        | false | false
          210 | 192.168.1.210=default/web | ''                                        | false | true
          210 | 192.168.1.210=default/web | ''                                        | true  | false
          210 | ''                        | metallb.io/loadBalancerIPs: 192.168.1.210 | false | true
          210 | ''                        | metallb.io/loadBalancerIPs: 192.168.1.210 | true  | false
          210 | ''                        | metallb.io/address-pool: lan              | false | true
          211 | ''                        | metallb.io/loadBalancerIPs: 192.168.1.210 | false | false
          211 | 192.168.1.211=a/b         | metallb.io/loadBalancerIPs: 192.168.1.210 | false | true
          211 | 192.168.1.211=a/b         | metallb.io/address-pool: lan              | false | false
          """)
  void pool_isDedicated_ifAllIsReservedOrRequestedAndNobodyWaits(
      int last, String reservations, String annotation, boolean waiting, boolean expected) {
    String web = Scene.WEB.replace("annotations: {}", "annotations: {" + annotation + "}");
    String other = Scene.WEB.replace("name: web", "name: late").replace("{ip: 192.168.1.210}", "");
    var list =
        new AddressList(
            pass(
                pool("addresses: [192.168.1.210-192.168.1." + last + "]", reservations),
                waiting ? web + "---\n" + other : web));
    assertThat(list.isDedicated(list.pools().get(0))).isEqualTo(expected);
  }
}
