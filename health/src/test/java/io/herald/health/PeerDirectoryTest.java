package io.herald.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PeerDirectoryTest {

  @Test
  void updateCandidates_reportsAChange_exactlyIfThePlanHasOtherListsOfNodes() {
    var directory = new PeerDirectory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
    Random random = new Random(1);
    Set<List<Candidate>> before = Set.of();
    for (int sequence = 1; sequence < 200; sequence++) {
      List<Assignment> assignments = new ArrayList<>();
      Set<List<Candidate>> lists = new HashSet<>();
      for (int i = random.nextInt(4); i > 0; i--) {
        var nodes = List.of(new Candidate("node-" + random.nextInt(2), LinkSelection.ALL));
        assignments.add(new Assignment(IpAddress.parse("192.0.2." + i), new TreeSet<>(), nodes, 1));
        lists.add(nodes);
      }
      Plan plan = Plan.of(new PlanVersion(1, sequence), assignments, List.of());

      assertThat(directory.updateCandidates(plan, List.of())).isEqualTo(!lists.equals(before));
      before = lists;
    }
  }
}
