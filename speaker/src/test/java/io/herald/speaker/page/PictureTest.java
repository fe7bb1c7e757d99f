package io.herald.speaker.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Tests the drawing of the nodes and the timeline of moves in a real browser, with scripted data.
 * {@link PageTest} uses real speakers.
 */
@EnabledIf("io.herald.speaker.page.Browser#isInstalled")
@Tag("io")
@Tag("tools")
class PictureTest {
  private static Browser browser;

  @BeforeAll
  static void start() {
    browser = new Browser();
  }

  @AfterAll
  static void stop() {
    browser.close();
  }

  private static void open(ScriptedCluster cluster) {
    browser.look(1920, 1080, "light");
    browser.open(cluster.url());
    await().until(() -> browser.text("#freshness").equals("Live"));
  }

  private static String card(int node) {
    return browser.line("[data-node=node-" + node + "]");
  }

  @Test
  void failover_isDrawnBeforeTheAllocatorKnows_andThenGetsItsReason() throws Exception {
    try (var cluster = new ScriptedCluster(3, 6)) {
      open(cluster);
      assertThat(card(0)).contains("Announces 2 10.0.0.1 shop/web-0", "10.0.0.1 34%");
      assertThat(card(1)).contains("10.0.0.1 33%", "First standby for 2 10.0.0.1");
      assertThat(browser.count("#arrows path, #cards .moved, #moves li")).isZero();
      browser.run("window.flights = 0; Element.prototype.animate = () => window.flights++");

      cluster.failFirstNode();
      await().until(() -> card(0).equals("node-0 down 2 addresses moved away"));
      assertThat(browser.line("[data-node=node-1] .moved")).isEqualTo("10.0.0.1 shop/web-0");
      assertThat(browser.count("#arrows path")).isEqualTo(2);
      assertThat(browser.run("return window.flights")).isEqualTo(2L);
      assertThat(browser.line("#moves ol"))
          .endsWith(
              "node-0 → node-1, node-2 10.0.0.1 shop/web-0 10.0.0.4 shop/web-3 node-0 went down");

      cluster.explainMoves("which <img src=x>");
      await().until(() -> browser.line("#moves ol").contains("node-0, which <img src=x>"));
      assertThat(browser.count("#moves li")).isEqualTo(1);
      assertThat(browser.count("img")).isZero();
    }
  }

  @Test
  void largestCluster_fitsOneScreen_andEachAddressCanBeSelected() throws Exception {
    try (var cluster = new ScriptedCluster(24, 1000)) {
      open(cluster);
      cluster.failFirstNode();
      cluster.explainMoves("which stopped responding");
      await().until(() -> browser.line("#moves ol").contains("stopped responding"));

      assertThat(browser.count(".node")).isEqualTo(24);
      assertThat(browser.count("#cards .square")).isEqualTo(1000);
      assertThat(browser.count("#cards .moved")).isEqualTo(42);
      assertThat(browser.line("#moves ol")).containsOnlyOnce("→").contains("23 nodes", "39 more");
      assertThat(
              browser.run(
                  "return document.querySelector('#cards').getBoundingClientRect().bottom < innerHeight"))
          .isEqualTo(true);
      await().until(() -> browser.run("return document.getAnimations().length").equals(0L));
      browser.picture(Path.of("target/page/largest.png"));

      browser.click("#moves .more");
      assertThat(browser.count("#moves .address")).isEqualTo(42);

      browser.click("[data-address='10.0.0.2']");
      assertThat(card(1)).endsWith("Announces 1 10.0.0.2 shop/web-1");
      assertThat(card(3)).endsWith("10.0.0.2 no. 2");
      assertThat(browser.count("#addresses tbody tr")).isEqualTo(1);
      browser.click("#filter button");
      assertThat(browser.count("#cards .square")).isEqualTo(1000);
    }
  }

  @Test
  void lostConnection_keepsThePicture_andSaysThatItIsOld() throws Exception {
    try (var cluster = new ScriptedCluster(3, 6)) {
      open(cluster);
    }
    await().until(() -> browser.text("#freshness").equals("Not live"));
    assertThat(browser.text("#outdated")).containsPattern("its data is \\d+ s old");
    browser.look(390, 400, "light");
    browser.run("scrollTo(0, 600)");
    assertThat(
            browser.run("return document.querySelector('#outdated').getBoundingClientRect().top"))
        .as("the notice stays on the screen")
        .isEqualTo(0L);
    assertThat(browser.count(".stale .node")).isEqualTo(3);
  }

  @Test
  void reloadWithoutData_showsNoEmptyCluster_andRecoversByItself() throws Exception {
    try (var cluster = new ScriptedCluster(3, 6)) {
      open(cluster);
      cluster.reachable(false);
      browser.reload();
      await().until(() -> browser.text("#freshness").equals("Not live"));
      assertThat(browser.text("#outdated")).contains("The state of the cluster is unknown.");
      assertThat(browser.text("main")).isEmpty();

      cluster.reachable(true);
      await().until(() -> browser.text("#freshness").equals("Live"));
      assertThat(browser.count(".node")).isEqualTo(3);
    }
  }
}
