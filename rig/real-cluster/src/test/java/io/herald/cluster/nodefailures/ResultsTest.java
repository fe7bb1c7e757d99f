package io.herald.cluster.nodefailures;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.cluster.nodefailures.PodWatch.Mark;
import io.herald.cluster.nodefailures.Traffic.Seen;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResultsTest {
  private final Results results = Results.empty();

  private String page() {
    return results.page().replaceAll(" +", " ");
  }

  @Test
  void outageThatOutlastsTheObservation_isNotShownAsOver() {
    var seen =
        List.of(
            new Seen(Target.CLUSTER_IPV4, 300, 299, 29.9, null),
            new Seen(Target.LOCAL_IPV6, 300, 21, 2.1, 2.2));
    var marks = List.of(new Mark("k8s-node", 3.5, true));
    results
        .failures()
        .add(new Results.Failure(Row.STOPPED, "k8s-node", false, 30, seen, marks, 2.04));

    assertThat(page())
        .contains(
            "| Kubernetes is stopped | Cluster, IPv4 | over 30 | 299 | not in 30 | 3.5 by Herald | 2.0 |")
        .contains("| | Local, IPv6 | 2.1 | 21 | 2.2 | |");
  }

  @Test
  void falseAlarm_showsMovesMarksAndBrokenConnections() {
    var seen =
        List.of(
            new Seen(Target.CLUSTER_IPV4, 100, 0, null, null),
            new Seen(Target.LOCAL_IPV4, 100, 2, 1.0, 1.1));
    var marks = List.of(new Mark("k8s-master", 4, false));
    results
        .falseAlarms()
        .add(new Results.FalseAlarm(Row.SATURATED, "k8s-node", seen, marks, 12, 6, 1, 18.2));

    assertThat(page())
        .contains("| 1 of 2 | 4.0 by Kubernetes on k8s-master | 6 of 12 | 2 of 200 | 1 | 18 |");
  }
}
