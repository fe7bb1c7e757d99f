package io.herald.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.Checkout;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.ProgramResult;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Asks promtool whether an alert would fire if the speakers' metrics stayed as they are. */
final class FiringAlerts {
  private static final String TEST =
      """
      rule_files: [rules.json]
      tests:
        - interval: 1m
          input_series: []
          promql_expr_test: [{expr: ALERTS, eval_time: 30m, exp_samples: []}]
      """;

  private FiringAlerts() {}

  /** Returns promtool's result, which is a failure that names the alerts if there are any. */
  static ProgramResult check(List<Node> nodes, Path folder) {
    ObjectNode test = Json.read(TEST);
    var input = (ArrayNode) test.at("/tests/0/input_series");
    for (var node : nodes) {
      var target = "{job=\"herald\",instance=\"" + node + "\"";
      SpeakerExpectations.ask(node, "/metrics")
          .lines()
          .filter(line -> line.matches("(herald|metallb)_.* -?[0-9][^ ]*"))
          // This metric shows an ordinary move for 150 s, which is less than its alert waits.
          .filter(line -> !line.startsWith("herald_address_answerers"))
          .forEach(
              line -> {
                int end = line.lastIndexOf(' ');
                var name = line.substring(0, end);
                var series =
                    name.endsWith("}")
                        ? name.replaceFirst("\\{", target + ",")
                        : name + target + "}";
                var value = new BigDecimal(line.substring(end + 1)).toPlainString();
                input.addObject().put("series", series).put("values", value + "+0x30");
              });
    }
    try {
      var rules =
          Json.read(Files.readString(Checkout.file("manifests/monitoring/prometheus-rules.yaml")));
      Files.writeString(folder.resolve("rules.json"), Json.write(rules));
      var file = Files.writeString(folder.resolve("alerts.json"), Json.write(test));
      return nodes.get(0).namespace().run("promtool", "test", "rules", file.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
