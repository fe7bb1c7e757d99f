package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.snapshot.Node;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node with the retiring label, which keeps its existing clients and gets no new ones. */
class RetiringNodeTest {
  private static final String VIP = "192.168.1.10";

  private final Site site = Site.with("a", "b", "c");

  @BeforeEach
  void ownedByA() {
    site.service(service("s").annotation("herald.io/preferred-node", "a"), VIP).place();
    site.service(service("s"), VIP).place();
    assertThat(site.owner(VIP)).isEqualTo("a");
  }

  /** Returns the names of the owner and of the successor, which answers new clients. */
  private String ownerAndSuccessor() {
    Assignment planned = site.assignment(VIP);
    return site.owner(VIP) + " " + planned.successor().map(Candidate::node).orElse("-");
  }

  @Test
  void retiringNode_keepsTheAddress_firstStandbyGetsNewClients_andThePlanIsStable() {
    String next = site.candidates(VIP).get(1);
    long epoch = site.assignment(VIP).epoch();

    site.label("a", Node.RETIRING_LABEL).place();

    assertThat(ownerAndSuccessor()).isEqualTo("a " + next);
    assertThat(site.assignment(VIP).epoch()).isEqualTo(epoch);
    assertThat(site.explanation(VIP))
        .isEqualTo("stays on a, which is retiring, for its existing clients");
    assertThat(site.warnings()).isEmpty();
    Assignment planned = site.assignment(VIP);
    assertThat(site.place().assignment(VIP)).isEqualTo(planned);
  }

  @Test
  void retirementPeriodEnds_successorBecomesTheOwner() {
    String next = site.candidates(VIP).get(1);
    site.label("a", Node.RETIRING_LABEL).place();

    site.label("a", Node.EXCLUDE_LABEL).place();

    assertThat(ownerAndSuccessor()).isEqualTo(next + " -");
  }

  @Test
  void labelRemoved_nodeAnswersAllClientsAgain() {
    site.label("a", Node.RETIRING_LABEL).place();
    site.unlabel("a").place();
    assertThat(ownerAndSuccessor()).isEqualTo("a -");
  }

  @Test
  void newAddresses_goElsewhere_evenIfTheRetiringNodeHasNone() {
    site.label("a", Node.RETIRING_LABEL).services(10).place();
    assertThat(site.owners().values()).filteredOn("a"::equals).hasSize(1);
  }

  @Test
  void retiringNodeDies_nodeThatTookOverKeepsTheAddress() {
    site.label("a", Node.RETIRING_LABEL).place();
    site.claim(VIP, "c", 9).place();
    assertThat(ownerAndSuccessor()).isEqualTo("c -");
  }

  /** Each row describes the other possible owners, and the expected owner and successor. */
  @ParameterizedTest
  @CsvSource({
    "nobody, a -",
    "excluded, a -",
    "retiring too, a -",
    "without a pod, a -",
    "its own pods are ending, a b",
    "its own pods are gone, b -",
  })
  void ownerAndSuccessor_dependOnTheOtherNodes(String others, String expected) {
    site.dies("c");
    site.service(service("s").local(), VIP);
    switch (others) {
      case "nobody" -> site.dies("b");
      case "excluded" -> site.label("b", Node.EXCLUDE_LABEL);
      case "retiring too" -> site.label("b", Node.RETIRING_LABEL);
      case "without a pod" -> site.servingOn("s", "a");
      case "its own pods are ending" -> site.terminatingOn("s", "a");
      default -> site.servingOn("s", "b");
    }
    site.label("a", Node.RETIRING_LABEL).place();
    assertThat(ownerAndSuccessor()).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void retiringNode_losesTheAddress_ifItCannotServe_butNotOnASuspicion(boolean notReady) {
    site.label("a", Node.RETIRING_LABEL);
    if (notReady) {
      site.nodes.computeIfPresent("a", (name, node) -> node.withReadyUnknown(true));
    } else {
      site.speaker("a", Site.link("eth0", 2, "10.9.0.2/24"));
    }

    assertThat(site.place().owner(VIP)).isIn(notReady ? List.of("a") : List.of("b", "c"));
  }
}
