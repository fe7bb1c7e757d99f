package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.placement.plan.Planner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Several addresses of one Service should be on different nodes. */
class SiblingAddressesTest {

  private static final String A = "192.168.1.101";
  private static final String B = "192.168.1.102";
  private static final String C = "192.168.1.103";
  private static final String D = "192.168.1.104";

  private static List<String> owners(Site site, String... addresses) {
    return Arrays.stream(addresses).map(site::owner).toList();
  }

  /** Node a has no other addresses, so balancing alone would give it all of them. */
  private static Site unbalanced() {
    Site site = Site.with("b", "c").services(20).place();
    return site.node("a");
  }

  @Test
  void asManyAddressesAsNodes_eachIsOnADifferentNode() {
    Site site = unbalanced().service(service("s"), A, B, C).place();
    assertThat(owners(site, A, B, C)).containsExactlyInAnyOrder("a", "b", "c");
    var before = site.owners();
    assertThat(site.place().owners()).isEqualTo(before);
  }

  @Test
  void oneMoreAddressThanNodes_twoShareANode() {
    Site site = unbalanced().service(service("s"), A, B, C, D).place();
    assertThat(owners(site, A, B, C, D)).contains("a", "b", "c");
  }

  @Test
  void addressAddedLater_theOthersStay() {
    Site site = unbalanced().service(service("s"), A).place();
    assertThat(site.owner(A)).isEqualTo("a");
    site.service(service("s"), A, B).place();
    assertThat(site.owner(A)).isEqualTo("a");
    assertThat(site.owner(B)).isNotEqualTo("a");
  }

  /** One address of each family counts as a single address. */
  @Test
  void families_areSpreadIndependently() {
    Site site = unbalanced().service(service("s"), A, "fd01::1", B, "fd01::2").place();
    assertThat(owners(site, A, B)).doesNotHaveDuplicates().contains("a");
    assertThat(owners(site, "fd01::1", "fd01::2")).doesNotHaveDuplicates().contains("a");
  }

  @ParameterizedTest
  @CsvSource({"a", "b", "c"})
  void preferredNode_getsTheFirstAddress(String node) {
    Site site =
        unbalanced()
            .service(service("s").annotation("herald.io/preferred-node", node), A, B, C)
            .place();
    assertThat(site.owner(A)).isEqualTo(node);
    assertThat(owners(site, A, B, C)).containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void onlyOneEligibleNode_getsAllAddresses() {
    Site site = unbalanced().service(service("s").local(), A, B).servingOn("s", "c").place();
    assertThat(owners(site, A, B)).containsExactly("c", "c");
  }

  @Test
  void twoOnOneNode_areReportedOnce_butNotWhileASpeakerIsOnlyUnreachable() {
    Site site =
        Site.with("a", "b")
            .service(service("s").annotation("herald.io/addresses", "2"), A, B)
            .place();
    Planner planner = site.planner(false);
    List<Event> events = new ArrayList<>(site.place(planner, 0).newEvents());
    site.missing.add("b");
    events.addAll(site.dies("b").place(planner, 0).newEvents());
    assertThat(events).isEmpty();

    site.missing.clear();
    events.addAll(site.place(planner, 0).newEvents());
    events.addAll(site.node("b").place(planner, 0).newEvents());

    assertThat(events)
        .singleElement()
        .satisfies(
            event -> {
              assertThat(event.reason()).isEqualTo("AddressesOnOneNode");
              assertThat(event.message()).contains("node \"a\"", A, B);
            });
  }
}
