package io.herald.datapath.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.ThreeNodes;
import io.herald.datapath.kernel.FakeNft;
import io.herald.datapath.kernel.host.HostState;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.PathResult;
import io.herald.model.report.PathResult.Delivery;
import io.herald.model.report.PodReach;
import io.herald.model.report.SpeakerReport;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.state.NodeProblems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data path's states, with a clock and an nft that the test controls. */
class ReconcilerTest {
  private static final Pattern TABLE = Pattern.compile("(?m)^(add|delete) table (.*)$");
  private static final String ARRIVED = "10.9.0.1 . tcp . 80 . 1:1 expires 3s, ";
  private static final String SEARCHED = "10.9.0.1 . 6 . 80 . 1:2 expires 3s";

  private final Set<String> tables = new TreeSet<>();
  private final List<String> scripts = new ArrayList<>();
  private final List<String> commands = new ArrayList<>();
  private Plan plan = Plan.EMPTY;
  private final Map<String, SpeakerReport> reports = ThreeNodes.reports();
  private long now;
  private int failuresToCome;
  private boolean refusesDup;
  private boolean tcpLoose = true;
  private Duration latency = Duration.ZERO;
  private String probeListing = ARRIVED + SEARCHED;
  private Optional<List<SpreadAddress>> table = Optional.of(ThreeNodes.addresses(120, true));
  private NodeStatus statusOfB = NodeStatus.UP;
  private Reconciler reconciler = start(Path.of("/nonexistent/herald"));

  private Reconciler start(Path programFolder) {
    return new Reconciler(
        "a",
        FakeNft.running(this::nft),
        programFolder,
        () -> HostState.PLAIN,
        () -> tcpLoose,
        () -> false,
        () -> probes -> {},
        ThreeNodes.TIMEOUT,
        () -> now);
  }

  private String nft(String script, String... arguments) throws IOException {
    now += latency.toNanos();
    commands.add(arguments[0]);
    if (refusesDup && script.contains("dup to")) {
      throw new IOException("Could not process rule: No such file or directory");
    }
    if (arguments[0].equals("--file")) {
      if (failuresToCome > 0) {
        failuresToCome--;
        throw new IOException("out of memory");
      }
      scripts.add(script);
      TABLE
          .matcher(script)
          .results()
          .forEach(
              command -> {
                if (command.group(1).equals("add")) {
                  tables.add(command.group(2));
                } else {
                  tables.remove(command.group(2));
                }
              });
    }
    return arguments[1].equals("flowtables")
        ? tables.stream().map(name -> "table " + name + " {\n}\n").collect(Collectors.joining())
        : probeListing;
  }

  /** What a caller of the reconciler can tell about its progress. */
  private enum Outcome {
    UNSUPPORTED,
    NO_RULES,
    LOADING,
    UPDATING,
    CURRENT
  }

  private Outcome rounds(int count) throws InterruptedException {
    boolean unfinished = false;
    for (int i = 0; i < count; i++) {
      now += Duration.ofSeconds(1).toNanos();
      unfinished =
          reconciler.reconcile(
              new Reconciler.Inputs(table, plan, Map.copyOf(reports), ThreeNodes.view(statusOfB)));
    }
    if (!reconciler.ringStatus().problem().isEmpty()) {
      return Outcome.UNSUPPORTED;
    }
    if (reconciler.activeRuleset().isEmpty()) {
      return unfinished ? Outcome.LOADING : Outcome.NO_RULES;
    }
    return unfinished ? Outcome.UPDATING : Outcome.CURRENT;
  }

  private List<Delivery> deliveries() {
    return reconciler.status().paths().values().stream().map(PathResult::delivery).toList();
  }

  @Test
  void withoutATable_theRulesOfAnEarlierSpeakerStay() throws InterruptedException {
    table = Optional.empty();
    tables.add("netdev herald-spread-1");

    assertThat(rounds(5)).isEqualTo(Outcome.NO_RULES);
    assertThat(scripts).isEmpty();
  }

  @Test
  void tableThatDoesNotFollowThePlan_countsAsEmpty() throws InterruptedException {
    table = Optional.empty();
    plan = Plan.of(new PlanVersion(1, 1), List.of(), List.of());
    tables.add("netdev herald-spread-1");

    rounds((int) Reconciler.TABLE_TIMEOUT.toSeconds());
    assertThat(tables).isNotEmpty();
    assertThat(rounds(1)).isEqualTo(Outcome.NO_RULES);
    assertThat(tables).isEmpty();
  }

  @Test
  void transactionFailsMidway_aNewGenerationReplacesThePartialOne() throws InterruptedException {
    assertThat(rounds(2)).isEqualTo(Outcome.LOADING);
    failuresToCome = 1;

    assertThat(rounds(10)).isEqualTo(Outcome.CURRENT);
    assertThat(tables).containsExactly("ip herald-spread-2", "netdev herald-spread-2");
    assertThat(reconciler.status().problem()).isEmpty();
  }

  @Test
  void repeatedFailures_areReported_andTheNodeRecoversLater() throws InterruptedException {
    failuresToCome = Reconciler.MAX_FAILURES;
    assertThat(rounds(20)).isEqualTo(Outcome.UNSUPPORTED);
    assertThat(reconciler.status())
        .extracting("problem", "settled")
        .containsExactly("out of memory", false);

    now += Reconciler.RETRY_INTERVAL.toNanos();
    assertThat(rounds(10)).isEqualTo(Outcome.CURRENT);
    assertThat(reconciler.status()).extracting("problem", "settled").containsExactly("", true);
  }

  @Test
  void kernelWithoutDup_isNoFault_unlessTheRulesHaveWorked() throws InterruptedException {
    refusesDup = true;
    assertThat(rounds(2)).isEqualTo(Outcome.UNSUPPORTED);
    assertThat(reconciler.status().problem()).isEqualTo(NodeProblems.NO_DUP_MODULE);

    refusesDup = false;
    now += Reconciler.RETRY_INTERVAL.toNanos();
    assertThat(rounds(10)).isEqualTo(Outcome.CURRENT);

    refusesDup = true;
    tables.clear();
    assertThat(rounds(100)).isEqualTo(Outcome.UNSUPPORTED);
    assertThat(reconciler.status().problem()).matches(NodeProblems::isFault);
  }

  @Test
  @Tag("io")
  void earlierSpeakersProgram_staysForAMinute_becauseCiliumMayNotBeKnownYet(@TempDir Path folder)
      throws IOException, InterruptedException {
    Files.createFile(folder.resolve("link-2"));
    reconciler = start(folder);

    assertThat(rounds((int) ProgramRings.LINGER.toSeconds() - 1)).isEqualTo(Outcome.UNSUPPORTED);
    assertThat(scripts).isEmpty();
    assertThat(rounds(10)).isEqualTo(Outcome.CURRENT);
  }

  @Test
  void slowTransactions_confirmNothingEarly_andADeadNodeOvertakesTheBatches()
      throws InterruptedException {
    latency = Duration.ofSeconds(10);
    assertThat(rounds(3)).isEqualTo(Outcome.LOADING);
    assertThat(reconciler.status().settled()).isFalse();
    assertThat(rounds(5)).isEqualTo(Outcome.CURRENT);

    table = Optional.of(ThreeNodes.addresses(400, true));
    assertThat(rounds(1)).isEqualTo(Outcome.UPDATING);
    scripts.clear();
    statusOfB = NodeStatus.NODE_DOWN;
    rounds(1);
    assertThat(scripts.get(0))
        .containsPattern("element .* owners4")
        .doesNotContainPattern("element .* routes4");
    assertThat(scripts.get(1)).containsPattern("element .* balancing_lease");
  }

  @Test
  void pathResult_followsTheObservedProbes() throws InterruptedException {
    rounds(10);
    assertThat(deliveries()).containsExactly(Delivery.WORKS);
    probeListing = ARRIVED;
    rounds(1);
    assertThat(deliveries()).containsExactly(Delivery.SEARCH_BLOCKED);
    probeListing = "";
    rounds(1);
    assertThat(deliveries()).containsExactly(Delivery.LOST);
    probeListing = ARRIVED + SEARCHED;
    rounds(1);
    assertThat(deliveries()).containsExactly(Delivery.WORKS);
  }

  @Test
  void podsStopAnswering_aFewAddressesSaySoAfterTenRounds_andRecoverWithOneReply()
      throws InterruptedException {
    IpAddress first = IpAddress.parse("10.9.0.1");
    rounds(10);
    probeListing = "10.9.0.1 . tcp . 50000 . 1:9";
    rounds(1);
    assertThat(reconciler.status().pods()).containsEntry(first, PodReach.REMOTE);
    // The kernel lists a reply for several rounds, but it counts only once.
    rounds(10);
    assertThat(reconciler.status().pods()).hasSize(8).containsEntry(first, PodReach.SILENT);
    probeListing = "10.9.0.1 . tcp . 50001 . 1:8";
    rounds(1);
    assertThat(reconciler.status().pods()).containsEntry(first, PodReach.LOCAL_ONLY);
    probeListing = "10.9.0.1 . tcp . 50002 . 1:9";
    rounds(1);
    assertThat(reconciler.status().pods()).containsEntry(first, PodReach.REMOTE);
  }

  @Test
  void aDeadNode_isSkippedBeforeAnythingIsRead() throws InterruptedException {
    rounds(10);
    now += Duration.ofMinutes(1).toNanos();
    commands.clear();
    scripts.clear();
    statusOfB = NodeStatus.NODE_DOWN;
    rounds(1);

    assertThat(commands).startsWith("--file");
    assertThat(scripts.get(0)).endsWith("\nlist set netdev herald-spread-1 rules_lease\n");
  }

  @Test
  void nodeThatIsBackBeforeItsSpeakerHasSettled_keepsItsConnections() throws InterruptedException {
    rounds(10);
    reports.put("b", reports.get("b").withNodeRules(Optional.of(NodeRulesStatus.STARTING)));
    statusOfB = NodeStatus.NODE_DOWN;
    rounds(3);
    assertThat(scripts)
        .anyMatch(script -> script.contains("add element ip herald-spread-1 incomplete"));

    statusOfB = NodeStatus.UP;
    rounds(10);

    assertThat(scripts)
        .noneMatch(script -> script.contains("delete element ip herald-spread-1 incomplete"));
  }

  @Test
  void flushedTables_areLoadedAgain() throws InterruptedException {
    rounds(10);
    tables.clear();

    assertThat(rounds(2)).isEqualTo(Outcome.LOADING);
    assertThat(rounds(10)).isEqualTo(Outcome.CURRENT);
    assertThat(tables).containsExactly("ip herald-spread-1", "netdev herald-spread-1");
  }

  @Test
  void observedProbesThatExpireWhileNftIsSlow_failNoPath() throws InterruptedException {
    rounds(10);
    latency = Duration.ofSeconds(5);
    probeListing = "";
    rounds(10);

    assertThat(deliveries()).containsExactly(Delivery.WORKS);
  }

  @Test
  void changeOfTcpLoose_reachesTheRulesInTheNextRound() throws InterruptedException {
    table = Optional.of(ThreeNodes.addresses(1, true));
    rounds(5);

    tcpLoose = false;
    rounds(3);

    assertThat(reconciler.activeRuleset().orElseThrow().layout().netfilter().tcpLoose()).isFalse();
  }
}
