package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.PlannedSessions;
import io.herald.model.plan.SessionKind;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.ServicePort;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests what the plan tells the standbys about an address's sessions. */
class PlannedSessionsTest {

  private static final String ADDRESS = "192.168.1.210";

  private final Site site = Site.with("a", "b", "c");

  @Test
  void sessions_followThePortsAndThePods() {
    var ports = Map.of(1L, new ServicePort("UDP", 7777));
    site.service(service("game").exposure(new Exposure(ports, false, List.of())), ADDRESS);
    String owner = site.servingOn("game", "a", "b").place().owner(ADDRESS);
    assertThat(sessions()).isEqualTo(PlannedSessions.of(SessionKind.UDP));

    site.servingOn("game", owner).place();

    assertThat(sessions()).isEqualTo(new PlannedSessions(Set.of(SessionKind.UDP), true));
  }

  private PlannedSessions sessions() {
    return site.plan.assignment(IpAddress.parse(ADDRESS)).orElseThrow().sessions();
  }
}
