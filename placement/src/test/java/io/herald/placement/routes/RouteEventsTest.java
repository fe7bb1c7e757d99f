package io.herald.placement.routes;

import static io.herald.model.testing.ServiceBuilder.service;
import static io.herald.placement.routes.RoutedSite.Ad.ad;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.placement.incremental.PassCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RouteEventsTest {
  private final List<Event> events = new ArrayList<>();
  private final RoutedSite site =
      RoutedSite.with("a", "b", "c", "d", "e", "f", "g").advertise(ad("x"));
  private final Routes routes = new Routes(site.settings, events::add, PassCheck.never());

  private List<String> pass() {
    events.clear();
    routes.route(site.snapshot(), site.held, Routers.UNKNOWN);
    return events.stream().map(Event::message).toList();
  }

  @Test
  void newService_causesOneEventForAllNodes() {
    site.service(service("old"), "192.168.1.1");
    assertThat(pass()).as("announced before this term").isEmpty();
    site.service(service("web"), "192.168.1.2", "fd01::2");
    assertThat(pass())
        .containsExactly(
            "announcing from node \"a\", \"b\", \"c\", \"d\", \"e\" and 2 more with protocol"
                + " \"bgp\"");
    assertThat(pass()).isEmpty();
    site.service(service("web").uid("another"), "192.168.1.2");
    assertThat(pass()).as("another one of this name").hasSize(1);
  }

  @Test
  void warning_isReportedOnceWhileItLasts() {
    site.service(service("web"), "192.168.1.2");
    site.advertise(ad("x").localPref(1), ad("y").localPref(2));
    pass();
    assertThat(events).extracting(Event::reason).containsExactly("conflictingAdvertisements");
    assertThat(pass()).isEmpty();
  }

  @Test
  void changingServices_smallPass_equalsTheFullPass() {
    Random random = new Random(1);
    for (int step = 0; step < 300; step++) {
      String name = "s" + random.nextInt(10);
      switch (random.nextInt(5)) {
        case 0 -> site.service(service(name), "192.168.1." + random.nextInt(8));
        case 1 -> site.service(service(name).local(), "fd01::" + random.nextInt(8), "192.168.1.9");
        case 2 -> site.held.remove(service(name).build().key());
        case 3 -> site.servingOn(name);
        default -> site.servingOn(name, random.nextBoolean() ? "a" : "b");
      }

      assertThat(routes.route(site.snapshot(), site.held, Routers.UNKNOWN))
          .isEqualTo(
              RoutingDecision.decide(site.snapshot(), site.held, Routers.UNKNOWN, site.settings));
    }
  }
}
