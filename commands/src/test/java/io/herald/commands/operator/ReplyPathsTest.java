package io.herald.commands.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.config.Configuration;
import org.junit.jupiter.api.Test;

class ReplyPathsTest {

  private static final String WITH_GATEWAY =
      Scene.POOL.replace(
          "herald-system}", "herald-system, annotations: {herald.io/gateway: 192.168.1.254}}");

  private static Scene scene(String pool, String defaultLink, String gateways) {
    return new Scene()
        .with(pool, Scene.ADVERTISEMENT)
        .speaker(
            "n1",
            """
        "announced": [{"address": "192.168.1.210"}], "defaultRoutes": [{"family": "IPv4", "link": "%s"}], "rules": {"gateways": [%s]}
        """
                .formatted(defaultLink, gateways));
  }

  private static Configuration configuration(Scene scene) {
    return scene.cluster().facts().snapshot().configuration().orElseThrow();
  }

  @Test
  void poolBesideTheDefaultRoute_getsANoteThatNamesTheAnnotation() {
    Scene beside = scene(Scene.POOL, "eth1", "");
    assertThat(ReplyPaths.notes(configuration(beside), beside.asked()))
        .singleElement()
        .asString()
        .contains("pool lan", "default route on eth1", "herald.io/gateway");
    Scene usual = scene(Scene.POOL, "eth0", "");
    assertThat(ReplyPaths.notes(configuration(usual), usual.asked())).isEmpty();
  }

  @Test
  void gatewayWithoutTheOverlay_isAWarningThatNamesTheOverlay() {
    Scene scene = scene(WITH_GATEWAY, "eth1", "");
    assertThat(ReplyPaths.findings(configuration(scene), scene.asked()))
        .singleElement()
        .asString()
        .contains("192.168.1.254 is not used", "install the overlay spread");
  }

  @Test
  void workingGateway_isNotMentioned() {
    Scene scene =
        scene(
            WITH_GATEWAY,
            "eth1",
            "{\"gateway\": \"192.168.1.254\", \"link\": \"eth0\", \"active\": true}");
    assertThat(ReplyPaths.findings(configuration(scene), scene.asked())).isEmpty();
    assertThat(ReplyPaths.notes(configuration(scene), scene.asked())).isEmpty();
  }
}
