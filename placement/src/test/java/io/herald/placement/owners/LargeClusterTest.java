package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.plan.Candidate;
import io.herald.model.snapshot.ServiceAnnotation;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the plan lists for an address besides its owner and standbys. */
class LargeClusterTest {
  private static final String ADDRESS = "192.168.1.10";
  private final Site site = Site.with("abcdefghij".split(""));

  @ParameterizedTest
  @CsvSource({"abcdefghij, abcdefghij", "abcdefg, abcdefg", "abcdef, ''"})
  void fallbacks_areAllNodesThatCouldAnswer_unlessAllAreStandbys(
      String withPods, String fallbacks) {
    site.servingOn("web", withPods.split("")).service(service("web").local(), ADDRESS).place();

    assertThat(
            site.assignment(ADDRESS).fallbacks().stream()
                .map(Candidate::node)
                .collect(Collectors.joining()))
        .isEqualTo(fallbacks);
  }

  @ParameterizedTest
  @CsvSource({"a, ''", "abc, ba", "abca, cb", "abcdefgh, gfedc"})
  void formerOwners_areTheLastFive(String owners, String former) {
    for (String owner : owners.split("")) {
      site.service(
              service("web").annotation(ServiceAnnotation.PREFERRED_NODE.key(), owner), ADDRESS)
          .place()
          .place();
    }

    assertThat(String.join("", site.assignment(ADDRESS).formerOwners())).isEqualTo(former);
  }
}
