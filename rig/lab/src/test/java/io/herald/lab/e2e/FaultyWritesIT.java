package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.faults.WriteFault;
import io.herald.lab.apiserver.faults.WriteFault.Outcome;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.store.Change;
import io.herald.lab.node.Node;
import io.herald.model.testing.FixedSeeds;
import io.herald.model.testing.NeedsRoot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Runs real speakers with seeded faults in the API server's writes, while speakers are paused or
 * partitioned and Services are created and deleted. The seed determines the faults, but not how the
 * processes interleave. The extension Invariants checks that no address is allocated twice.
 */
@NeedsRoot
class FaultyWritesIT {
  private static final int STEPS = Integer.getInteger("herald.steps", 10);

  /** A short Lease changes its holder several times per minute. */
  private static final Map<String, String> SHORT_LEASE =
      Map.of(
          "HERALD_ALLOCATOR_LEASE_DURATION", "3s", "HERALD_ALLOCATOR_LEASE_RETRY_PERIOD", "500ms");

  private static final Duration CHANGE_INTERVAL = Duration.ofMillis(400);
  private static final int CHANGES_PER_STEP = 12;

  /** The pool has eleven addresses, so that each is reused many times. */
  private static final int MAX_SERVICES = 9;

  private static final WriteFault REFUSED = new WriteFault(Duration.ZERO, Outcome.REFUSED);
  private static final Duration RECOVERY = Duration.ofMinutes(3);

  private enum Writes {
    HEALTHY,
    SLOW,
    UNRELIABLE,
    REFUSED
  }

  private enum Victim {
    UNHARMED,
    PAUSED,
    CUT_OFF_FROM_SPEAKERS,
    CUT_OFF_FROM_EVERYTHING
  }

  private final long seed = FixedSeeds.seedOr(72);
  private final Random random = new Random(seed);
  private final Random randomWrites = new Random(seed + 1);
  private final List<String> services = new ArrayList<>();
  private final List<String> history = new ArrayList<>();
  private final List<String> violations = new CopyOnWriteArrayList<>();

  /** Each Service's addresses. The store calls its listeners one at a time. */
  private final Map<String, List<String>> statuses = new HashMap<>();

  private int created;

  @Test
  void noAddressIsAllocatedTwice_andAllSpeakersConvergeOnOnePlan() throws Exception {
    try (var cluster =
        Cluster.start(LabOptions.defaults().withNodes(3).withSpeakerEnvironment(SHORT_LEASE))) {
      try {
        cluster.lab().api().watch("v1", "Service", this::onChange);
        var faults = new ArrayList<Victim>();
        for (int step = 0; step < STEPS; step++) {
          if (faults.isEmpty()) {
            faults.addAll(List.of(Victim.values()));
            Collections.shuffle(faults, random);
          }
          play(cluster, Writes.values()[random.nextInt(Writes.values().length)], faults.remove(0));
        }
        recover(cluster);
        replaceServicesRepeatedly(cluster);
      } catch (RuntimeException | AssertionError e) {
        cluster.keepLogs("FaultyWritesIT");
        throw e;
      }
    }
  }

  @AfterEach
  void noServiceHasLostItsAddress() {
    assertThat(violations).as("seed %d: %s", seed, history).isEmpty();
  }

  /** The speakers first have to agree without any write, and only then may they allocate again. */
  private void recover(Cluster cluster) {
    var faults = cluster.lab().api().faults();
    faults.writes(() -> REFUSED);
    cluster.lab().speaker(planner(cluster.lab())).kill();
    String gone = services.remove(0);
    cluster.lab().api().delete("v1", "Service", "default", gone);
    cluster.lab().nodes().forEach(node -> cluster.lab().speaker(node).start());
    awaitOnePlan(cluster);

    faults.clear();
    services.forEach(name -> cluster.lab().awaitAddress("default", name, RECOVERY));
    awaitOnePlan(cluster);
    services.forEach(name -> cluster.awaitOneAnswerer(cluster.ingress(name).get(0)));
  }

  /**
   * Causes enough allocations to expose a rare mistake. Few allocations succeed during the faults.
   */
  private void replaceServicesRepeatedly(Cluster cluster) {
    for (int round = 0; round < 20; round++) {
      for (int i = 0; i < MAX_SERVICES; i++) {
        changeServices(cluster);
      }
      services.forEach(name -> cluster.lab().awaitAddress("default", name, RECOVERY));
    }
  }

  private void play(Cluster cluster, Writes writes, Victim fault) {
    Lab lab = cluster.lab();
    Node planner = planner(lab);
    Node other = lab.nodes().get(random.nextInt(lab.nodes().size()));
    Node victim = random.nextInt(4) == 0 ? other : planner;
    history.add("%s writes, %s %s".formatted(writes, victim, fault));
    lab.api().faults().writes(faults(writes));
    switch (fault) {
      case UNHARMED -> {}
      case PAUSED -> lab.speaker(victim).pause();
      case CUT_OFF_FROM_SPEAKERS ->
          lab.lan()
              .partition(
                  List.of(victim.host()),
                  lab.nodes().stream().filter(node -> node != victim).map(Node::host).toList());
      case CUT_OFF_FROM_EVERYTHING -> victim.host().isolate();
    }
    for (int change = 0; change < CHANGES_PER_STEP; change++) {
      changeServices(cluster);
      await().pollDelay(CHANGE_INTERVAL).until(() -> true);
    }
    switch (fault) {
      case UNHARMED -> {}
      case PAUSED -> lab.speaker(victim).resume();
      case CUT_OFF_FROM_SPEAKERS -> lab.lan().heal();
      case CUT_OFF_FROM_EVERYTHING -> victim.host().join();
    }
  }

  private Supplier<WriteFault> faults(Writes writes) {
    return () ->
        switch (writes) {
          case HEALTHY -> WriteFault.NONE;
          case SLOW -> new WriteFault(upTo(1200), Outcome.APPLIED);
          case UNRELIABLE ->
              new WriteFault(
                  upTo(randomWrites.nextInt(4) == 0 ? 2500 : 300),
                  randomWrites.nextBoolean()
                      ? Outcome.APPLIED
                      : Outcome.values()[randomWrites.nextInt(Outcome.values().length)]);
          case REFUSED -> REFUSED;
        };
  }

  private Duration upTo(int millis) {
    return Duration.ofMillis(randomWrites.nextInt(millis));
  }

  private void changeServices(Cluster cluster) {
    if (services.size() == MAX_SERVICES) {
      String name = services.remove(random.nextInt(services.size()));
      cluster.lab().api().delete("v1", "Service", "default", name);
    }
    String name = "service-" + ++created;
    services.add(name);
    cluster.configure(Cluster.service(name));
  }

  private void onChange(Change change) {
    String name = Json.text(change.object(), "metadata", "name");
    List<String> before = statuses.remove(name);
    if (change.type() == Change.Type.DELETED) {
      return;
    }
    List<String> now =
        Json.at(change.object(), "status", "loadBalancer", "ingress").findValuesAsText("ip");
    if (before != null && !now.containsAll(before)) {
      violations.add("%s had %s, and has %s".formatted(name, before, now));
    }

    statuses.put(name, now);
  }

  private void awaitOnePlan(Cluster cluster) {
    await("one plan, with seed %d: %s".formatted(seed, history))
        .atMost(RECOVERY)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(
            () -> {
              var plans =
                  cluster.lab().nodes().stream().map(node -> state(node).path("plan")).toList();
              assertThat(plans).containsOnly(plans.get(0));
              assertThat(plans.get(0).path("assignments").findValuesAsText("address"))
                  .containsExactlyInAnyOrderElementsOf(
                      services.stream()
                          .flatMap(name -> cluster.ingress(name).stream())
                          .collect(Collectors.toSet()));
              assertThat(cluster.lab().nodes()).filteredOn(FaultyWritesIT::plans).hasSize(1);
            });
  }

  private static Node planner(Lab lab) {
    return lab.nodes().stream()
        .filter(FaultyWritesIT::plans)
        .findFirst()
        .orElse(lab.nodes().get(0));
  }

  private static boolean plans(Node node) {
    return state(node).path("allocator").has("pools");
  }

  private static JsonNode state(Node node) {
    String text = SpeakerExpectations.ask(node, "/state", Duration.ofSeconds(30));
    return text.isBlank() ? Json.object() : Json.read(text);
  }
}
