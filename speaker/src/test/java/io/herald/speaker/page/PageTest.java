package io.herald.speaker.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.state.StateSection;
import io.herald.speaker.SpeakerThread;
import io.herald.speaker.http.StateRegistry;
import io.herald.speaker.testing.Loopback;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/** The page of a running speaker, in a real browser. */
@EnabledIf("io.herald.speaker.page.Browser#isInstalled")
@Tag("actors")
@Tag("tools")
class PageTest {
  private static final Path PICTURES = Path.of("target/page");
  private static final Loopback NETWORK = new Loopback();

  /**
   * This is not a valid Service name, but anything that can write a speaker's state can use it as
   * one.
   */
  private static final String HOSTILE = "<img src=x onerror=document.title='ran'>";

  private static SpeakerThread first;
  private static SpeakerThread second;
  private static Browser browser;

  @BeforeAll
  static void start() {
    first = new SpeakerThread(NETWORK.settings(1, 1, 2));
    second = new SpeakerThread(NETWORK.settings(2, 1, 2));
    await().until(() -> first.up().size() == 2 && second.up().size() == 2);
    browser = new Browser();
  }

  @AfterAll
  static void stop() {
    browser.close();
    second.close();
    first.close();
  }

  private static StateRegistry state(SpeakerThread speaker) {
    return speaker.process().context().state();
  }

  private static void say(SpeakerThread speaker, StateSection section, String json) {
    state(speaker).section(section, () -> JsonParser.parseString(json));
  }

  @BeforeEach
  void openPage() {
    say(
        first,
        StateSection.PLAN,
        """
        {"version": {"term": 3, "sequence": 9}, "assignments": [
          {"address": "192.168.1.210", "services": ["default/web"],
           "candidates": [{"node": "node-1"}, {"node": "node-2"}]},
          {"address": "192.168.1.211", "services": ["shop/%s"],
           "candidates": [{"node": "node-2"}, {"node": "node-1"}]},
          {"address": "fd00:192:168:1::210", "services": ["default/web"], "candidates": []}]}
        """
            .formatted(HOSTILE));
    // Speakers without packet I/O all report the same MAC address, which would be a third problem.
    say(
        first,
        StateSection.SPEAKERS,
        """
        [{"node": "node-1", "lane": "%s:7946#1"}, {"node": "node-2", "lane": "%s:7946#1"}]
        """
            .formatted(Loopback.host(1), Loopback.host(2)));
    say(second, StateSection.FAILED_NODES, "[]");
    say(second, StateSection.STANDS_IN_FOR, "[]");
    say(second, StateSection.DOWN_NODES, "[]");
    say(first, StateSection.DEAD_NODES, "[]");
    say(first, StateSection.READY, "true");
    say(second, StateSection.READY, "true");
    say(first, StateSection.ANNOUNCED, "[{\"address\": \"192.168.1.210\"}]");
    say(second, StateSection.ANNOUNCED, "[{\"address\": \"192.168.1.211\"}]");
    say(
        second,
        StateSection.ALLOCATOR,
        """
        {"holding": true, "term": 3, "problems": [],
         "pools": [{"pool": "lan", "assignedIPv4": 2, "availableIPv4": 9,
                    "assignedIPv6": 1, "availableIPv6": 18446744073709551615}],
         "ranges": [{"pool": "lan", "free": ["10.0.0.1-10.0.0.4"], "freeCount": 3,
                     "reserved": ["10.0.0.5 for dns/primary"], "reservedCount": 1}],
         "unassigned": [{"service": "default/wish", "reason": "no available IPs"}],
         "unannounced": [{"address": "fd00:192:168:1::210", "reason": "no node may announce it"}],
         "moves": [{"address": "192.168.1.211", "from": "node-1", "to": "node-2",
                    "at": "2026-12-20T15:17:01Z", "reason": "node-1 was silent"}]}
        """);
    state(second)
        .problems(
            "allocator",
            () ->
                List.of(
                    Problem.error(
                        ProblemCode.NO_ADDRESS,
                        "Service default/wish",
                        "no address: no available IPs",
                        "add addresses"),
                    Problem.error(
                        ProblemCode.NOT_ANNOUNCED,
                        "Service default/web",
                        "no node may announce it",
                        "make one eligible")));
    browser.look(1280, 900, "light");
    browser.open("http://%s:%d/herald/ui".formatted(Loopback.host(1), NETWORK.managementPort()));
    await().until(() -> browser.text("#freshness").equals("Live"));
    // The speaker caches its overview, which may still show the previous test's state.
    await()
        .untilAsserted(
            () -> {
              assertThat(browser.run("return document.title")).isEqualTo("(2) Herald");
              assertThat(browser.line("main"))
                  .contains("default/web node-1 node-2", "node-2 ready", HOSTILE);
            });
  }

  @Test
  void cluster_isShown_withItsProblems() {
    assertThat(browser.text("#summary")).isEqualTo("2 nodes, 3 addresses; node-2 allocates");
    assertThat(browser.line("#cards"))
        .contains(
            "node-1 ready",
            "Announces 1 192.168.1.210 default/web First standby for 1 192.168.1.211 node-2 ready allocator",
            HOSTILE);
    assertThat(browser.text("#addresses tbody").lines())
        .containsExactly(
            "192.168.1.210 default/web node-1 node-2",
            "192.168.1.211 shop/" + HOSTILE + " node-2 node-1",
            "fd00:192:168:1::210 default/web nobody –");
    assertThat(browser.text("#pools tbody")).contains("2 in use, 9 free", "1 in use, plenty free");
    assertThat(browser.text("#ranges tbody"))
        .contains("10.0.0.1-10.0.0.4 and 2 more", "10.0.0.5 for dns/primary");
    assertThat(browser.text("#moves ol")).contains("192.168.1.211", "node-1 was silent");
    assertThat(browser.text("#problems tbody"))
        .contains("no address: no available IPs", "no node may announce it");
    assertThat(browser.run("return document.images.length")).as("texts stay text").isEqualTo(0L);
    assertThat(browser.run("return document.title")).isEqualTo("(2) Herald");
  }

  @Test
  void failedCheck_reportedByAnotherSpeaker_isShown() throws Exception {
    say(
        second,
        StateSection.FAILED_NODES,
        """
        [{"node": "node-1", "check": "forwarding", "message": "it fails the forwarding check",
          "fix": "check kube-proxy's rules"},
         {"node": "node-3", "check": "kubelet", "message": "it fails the kubelet check",
          "fix": "check whether Kubernetes is stopped"}]
        """);

    await().until(() -> browser.text("#problems tbody").contains("node-3"));
    assertThat(browser.text("#problems tbody"))
        .contains(
            "node-1 it fails the forwarding check check kube-proxy's rules",
            "node-3 the node is down; it fails the kubelet check");
    assertThat(browser.line("#cards"))
        .contains("The node fails the forwarding check", "node-2 ready");
    browser.picture(PICTURES.resolve("failed-check.png"));
  }

  @Test
  void deadNode_isShownAsDownOnce_andMarkedAsAStandby() {
    say(
        first,
        StateSection.PLAN,
        """
        {"assignments": [{"address": "192.168.1.210", "services": ["default/web"],
          "candidates": [{"node": "node-1"}, {"node": "node-3"}, {"node": "node-2"}]}]}
        """);
    say(
        first,
        StateSection.DEAD_NODES,
        "[{\"node\": \"node-3\", \"message\": \"1 pod was withdrawn\"}]");
    say(second, StateSection.DOWN_NODES, "[\"node-3\"]");
    say(second, StateSection.FAILED_NODES, "[{\"node\": \"node-3\", \"check\": \"kubelet\"}]");

    await().until(() -> browser.text("#problems tbody").contains("withdrawn"));
    assertThat(browser.text("#problems tbody"))
        .containsOnlyOnce("node-3")
        .contains("node-3 the node is down", "power");
    assertThat(browser.line("#cards")).contains("node-3 down");
    assertThat(browser.text("#addresses tbody")).contains("node-1 node-3 (down), node-2");
  }

  @Test
  void unreachableSpeaker_isUnknown_andNotAnOutage() {
    state(second)
        .section(
            StateSection.ANNOUNCED,
            () -> {
              throw new IllegalStateException("makes the request fail");
            });

    await().until(() -> browser.text("#problems tbody").contains("it answers 500"));
    assertThat(browser.text("#summary")).endsWith("the allocator is unknown");
    assertThat(browser.text("#problems tbody")).doesNotContain("no speaker allocates");
    assertThat(browser.line("#cards"))
        .contains("node-2 unknown", "Planned owner of 1 192.168.1.211");
    assertThat(browser.text("#addresses tbody")).contains("unknown (planned: node-2) node-1");
    assertThat(browser.line("#pools"))
        .contains("2 in use, 9 free")
        .containsPattern("is \\d+ s old");
    assertThat(browser.line("#pending")).contains("default/wish").containsPattern("is \\d+ s old");

    browser.reload();
    await().until(() -> browser.text("#freshness").equals("Live"));
    assertThat(browser.text("#pools .note")).startsWith("Unknown");
    assertThat(browser.text("#pending .note")).startsWith("Unknown");
  }

  @Test
  void startingSpeaker_leavesTheLastData_andThePageGivesItsAge() {
    say(first, StateSection.READY, "false");
    say(first, StateSection.SPEAKER, "{\"node\": \"node-1\", \"justStarted\": true}");
    // The plan changes last, so that no answer combines an empty plan with a ready speaker.
    await().until(() -> browser.line("#cards").contains("node-1 not ready"));
    say(first, StateSection.PLAN, "{}");

    await()
        .until(
            () ->
                String.valueOf(browser.run("return document.querySelector('#failure').textContent"))
                    .contains("this speaker is starting"));
    assertThat(browser.text("#age")).containsPattern("its data is \\d+ s old");
    assertThat(browser.text("#summary")).isEqualTo("2 nodes, 3 addresses; node-2 allocates");
  }

  @Test
  void speakerThatIsNotReady_isLabeledAsInStatus() {
    say(second, StateSection.READY, "false");
    await().until(() -> browser.line("#cards").contains("node-2 not ready"));
  }

  @Test
  void address_whoseSpeakerIsDown_namesTheStandIns() {
    say(first, StateSection.ANNOUNCED, "[]");
    say(second, StateSection.STANDS_IN_FOR, "[\"node-1\"]");

    await()
        .until(
            () ->
                browser
                    .text("#addresses tbody")
                    .contains("default/web node-1 (standing in: node-2) node-2"));
  }

  @Test
  void pool_withNothingLeft_looksFull_unlessItHasNoAddresses() {
    say(
        second,
        StateSection.ALLOCATOR,
        """
        {"holding": true, "term": 3, "pools": [
          {"pool": "full", "assignedIPv4": 2, "availableIPv4": 0,
           "assignedIPv6": 0, "availableIPv6": 0},
          {"pool": "empty", "assignedIPv4": 0, "availableIPv4": 0,
           "assignedIPv6": 0, "availableIPv6": 0},
          {"pool": "free", "assignedIPv4": 2, "availableIPv4": 1,
           "assignedIPv6": 0, "availableIPv6": 0}]}
        """);
    await().until(() -> browser.text("#pools tbody").contains("2 in use, 0 free"));
    assertThat(browser.text("#pools tbody")).contains("empty – –");
    assertThat(browser.run("return document.querySelectorAll('progress.full').length"))
        .isEqualTo(1L);
  }

  @Test
  void change_appearsAutomatically() {
    browser.run("window.stillTheSamePage = true");
    say(first, StateSection.ANNOUNCED, "[]");
    say(
        second,
        StateSection.ANNOUNCED,
        "[{\"address\": \"192.168.1.210\"}, {\"address\": \"192.168.1.211\"}]");

    await()
        .until(
            () ->
                browser
                    .text("#addresses tbody")
                    .contains("192.168.1.210 default/web node-2 node-1"));
    assertThat(browser.run("return window.stillTheSamePage")).isEqualTo(true);
  }

  @Test
  void keyboard_findsAnAddress() {
    browser.focused().sendKeys(Keys.TAB);
    browser.focused().sendKeys("node-1");
    assertThat(browser.text("#addresses tbody").lines())
        .containsExactly("192.168.1.210 default/web node-1 node-2");
    browser.focused().sendKeys(" is not there");
    assertThat(browser.text("#addresses .note")).isEqualTo("None.");
  }

  @ParameterizedTest
  @CsvSource({
    "360, 740, light",
    "360, 740, dark",
    "820, 1180, light",
    "820, 1180, dark",
    "1440, 900, light",
    "1440, 900, dark"
  })
  void screen_showsEverything_withoutScrollingSideways(int width, int height, String scheme)
      throws Exception {
    browser.look(width, height, scheme);
    assertThat(
            browser.run(
                "var page = document.documentElement; return page.scrollWidth - page.clientWidth"))
        .isEqualTo(0L);
    assertThat(browser.run("return getComputedStyle(document.body).backgroundColor"))
        .isEqualTo(scheme.equals("dark") ? "rgb(21, 24, 28)" : "rgb(255, 255, 255)");
    browser.picture(PICTURES.resolve(width + "-" + scheme + ".png"));
  }
}
