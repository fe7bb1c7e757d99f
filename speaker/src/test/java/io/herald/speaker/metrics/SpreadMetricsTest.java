package io.herald.speaker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.connections.Shares.Share;
import io.herald.datapath.connections.Traffic;
import io.herald.model.net.IpAddress;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SpreadMetricsTest {
  private final PrometheusRegistry registry = new PrometheusRegistry();
  private List<Share> shares =
      List.of(new Share(IpAddress.parse("192.0.2.10"), 0.25, new Traffic(3, 180)));
  private String problem = "";

  @Test
  void series_followTheShares_andEndWhenTheNodeCannotLoadItsRules() {
    SpreadMetrics.register(new Registrar(registry), () -> shares, () -> problem);
    assertThat(scrape())
        .isEqualTo(
            Map.of(
                "herald_spread_share_ratio{ip=\"192.0.2.10\"}", 0.25,
                "herald_spread_packets_total{ip=\"192.0.2.10\"}", 3.0,
                "herald_spread_bytes_total{ip=\"192.0.2.10\"}", 180.0,
                "herald_spread_problem", 0.0));

    shares = List.of();
    problem = "the speaker lacks the capability NET_ADMIN";
    assertThat(scrape()).isEqualTo(Map.of("herald_spread_problem", 1.0));
  }

  private Map<String, Double> scrape() {
    return Scrape.of(new String(Exposition.text(registry.scrape()), StandardCharsets.UTF_8))
        .series();
  }
}
