package io.herald.speaker.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the search and long names in a real browser, with 5,000 scripted Services. */
@EnabledIf("io.herald.speaker.page.Browser#isInstalled")
@Tag("io")
@Tag("tools")
class SearchTest {
  private static final String LONG =
      "payments-platform-production-europe-west/kube-prometheus-stack-alertmanager-external-gateway-canary";

  private static Browser browser;
  private static ScriptedCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = new ScriptedCluster(4, 5000);
    cluster.share(1, LONG + "1");
    cluster.share(2, "a".repeat(63) + "/" + "b".repeat(63));
    cluster.share(4990, "shop/a", "shop/b", "shop/c", "shop/web");
    cluster.pending(
        Stream.concat(
                IntStream.range(0, 40).mapToObj(i -> "shop/wish-" + i),
                Stream.of(LONG, "shop/wish"))
            .toList());
    browser = new Browser();
    browser.open(cluster.url());
    awaitLive();
  }

  @AfterAll
  static void stop() {
    browser.close();
    cluster.close();
  }

  private static void awaitLive() {
    await().until(() -> browser.text("#freshness").equals("Live"));
  }

  private static void find(String text) {
    browser.run(
        """
        const field = document.querySelector('#find');
        field.value = '%s';
        field.dispatchEvent(new Event('input'));
        scrollTo(0, 0);
        """
            .formatted(text));
  }

  private static double measure(String selector, String edge) {
    String script = "return document.querySelector('%s').getBoundingClientRect().%s";
    return ((Number) browser.run(script.formatted(selector, edge))).doubleValue();
  }

  @ParameterizedTest
  @CsvSource({
    "shop/web, 1, addresses, '10.0.19.241 shop/web,'",
    "web, 4998, addresses, '10.0.19.241 shop/web,'",
    "shop/web-11, 1, addresses, 10.0.0.12 shop/web-11",
    "10.0.0.1, 1, addresses, 10.0.0.1 shop/web-0",
    "FD00:0001:0000:0000:0000:0000:0000:000A, 1, addresses, fd00:1::a",
    "node-3, 1251, addresses, 10.0.0.1 shop/web-0",
    "small, 3, addresses, 10.0.0.9 shop/web-8",
    "shop/wish, 0, pending, shop/wish the pool",
    "wish, 0, pending, shop/wish the pool"
  })
  void search_showsItsResultFirst_onAPhonesFirstScreen(
      String query, int addresses, String section, String first) {
    browser.look(390, 740, "light");
    find(query);

    assertThat(browser.text("#filter span")).startsWith("Showing " + addresses + " of 5000");
    assertThat(browser.line("#" + section + " tbody tr")).startsWith(first);
    assertThat(measure("#" + section + " tbody tr", "bottom")).isBetween(1.0, 740.0);
  }

  @Test
  void search_filtersTheProblems_namesASharingServiceOnItsChip_andSurvivesAReload() {
    find(LONG);
    assertThat(browser.count("#problems tbody tr")).isEqualTo(1);

    find("shop/web");
    browser.reload();
    awaitLive();

    assertThat(browser.line("#cards .owned")).contains("shop/web,");
    assertThat(browser.count("#problems tbody tr")).isZero();
    assertThat(browser.text("#alert")).isEqualTo("26 problems");
  }

  @ParameterizedTest
  @CsvSource({"390, ''", "390, payments", "390, aaa", "700, ''", "700, payments", "1280, payments"})
  void longNames_fit(int width, String query) throws IOException {
    browser.look(width, 900, "light");
    find(query);

    assertThat((Long) browser.run("return document.documentElement.scrollWidth"))
        .isLessThanOrEqualTo(width);
    assertThat(
            browser.run(
                "return [...document.querySelectorAll('td, .name, .chip')].filter(one => one.scrollWidth > one.clientWidth + 1).length"))
        .as("elements whose text is cut off")
        .isEqualTo(0L);
    if (!query.equals("aaa")) {
      assertThat(measure("#problems td:nth-child(3)", "width")).isGreaterThan(width / 5.0);
    }
    browser.picture(Path.of("target/page/long-%d-%s.png".formatted(width, query)));
  }
}
