package io.herald.commands.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.allocator.explain.PlacementAnswer;
import io.herald.commands.Scene;
import io.herald.model.net.IpAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReturnPathsTest {

  private static final String WITH_GATEWAY =
      Scene.POOL.replace(
          "herald-system}", "herald-system, annotations: {herald.io/gateway: 192.168.1.254}}");

  private static Scene scene(String pool, String defaultLink, String gateways) {
    return new Scene()
        .with(pool, Scene.ADVERTISEMENT, Scene.WEB, Scene.ENDPOINTS)
        .speaker(
            "n1",
            """
        "announced": [{"address": "192.168.1.210"}], "defaultRoutes": [{"family": "IPv4", "link": "%s"}], "rules": {"gateways": [%s]}
        """
                .formatted(defaultLink, gateways));
  }

  private static Map<IpAddress, PlacementAnswer.Situation> placement(Scene scene) {
    return PlacementAnswer.of(scene.cluster().pass(), "").byAddress();
  }

  @Test
  void poolBesideTheDefaultRoute_getsANoteThatNamesTheAnnotation() {
    Scene beside = scene(Scene.POOL, "eth1", "");
    assertThat(ReturnPaths.notes(placement(beside), beside.asked()))
        .singleElement()
        .asString()
        .contains("pool lan", "default route on eth1", "herald.io/gateway");
    Scene usual = scene(Scene.POOL, "eth0", "");
    assertThat(ReturnPaths.notes(placement(usual), usual.asked())).isEmpty();
  }

  @Test
  void workingGateway_isNotMentioned() {
    Scene scene =
        scene(
            WITH_GATEWAY,
            "eth1",
            "{\"gateway\": \"192.168.1.254\", \"link\": \"eth0\", \"active\": true}");
    assertThat(scene.asked().all().get(0).problems()).isEmpty();
    assertThat(ReturnPaths.notes(placement(scene), scene.asked())).isEmpty();
  }
}
