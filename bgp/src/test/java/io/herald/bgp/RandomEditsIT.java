package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.model.config.BgpPeer;
import io.herald.model.routing.NodeRouting;
import io.herald.model.testing.FixedSeeds;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * After any sequence of edits, FRR and its neighbor are as if they had only ever got the last
 * state. {@code -Dherald.sequences=200} runs more sequences.
 */
@NeedsRoot
@Tag("gate")
class RandomEditsIT {
  private static final int SEQUENCES = Integer.getInteger("herald.sequences", 3);
  private static final int EDITS = 6;

  /** The racks work in parallel, because they mostly wait for FRR's timers. */
  private static final int RACKS = Math.min(SEQUENCES, 8);

  @TempDir Path folder;
  private volatile boolean failed;

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void editedFrr_equalsAFreshOne() {
    Prerequisites.require(
        RealFrr.isInstalled() && Bird.isInstalled(), "install Debian's frr and bird2");
    long seed = FixedSeeds.seedOr(1);
    CompletableFuture.allOf(
            IntStream.range(0, RACKS)
                .mapToObj(
                    rack ->
                        CompletableFuture.runAsync(
                            () -> run(seed + rack), work -> new Thread(work).start()))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  /** Each sequence continues from the previous one, so that leftovers add up. */
  private void run(long seed) {
    RandomEdits edits = new RandomEdits(seed);
    try (Rack edited = new Rack(folder, true)) {
      for (int sequence = 0; sequence * RACKS < SEQUENCES && !failed; sequence++) {
        runSequence("seed " + seed + ", sequence " + sequence, edits, edited);
      }
    } catch (RuntimeException e) {
      failed = true;
      throw e;
    }
  }

  private void runSequence(String name, RandomEdits edits, Rack edited) {
    List<NodeRouting> steps = Stream.generate(edits::next).limit(EDITS).toList();
    NodeRouting last = steps.get(EDITS - 1);
    try (Rack fresh = new Rack(folder, true)) {
      fresh.submit(last);
      for (NodeRouting step : steps) {
        if (edits.restartsSpeaker()) {
          edited.restartSpeaker();
        }
        edited.apply(step);
      }
      await(name)
          .atMost(Rack.TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .during(Duration.ofSeconds(1))
          .untilAsserted(() -> compare(edited, fresh, last));
      System.out.println(name + ": equal, with " + edited.advertised().size() + " attributes");
    }
  }

  private static void compare(Rack edited, Rack fresh, NodeRouting routing) {
    assertThat(difference(edited.configuration(), fresh.configuration()))
        .as("configuration")
        .isEmpty();
    for (BgpPeer peer : routing.peers()) {
      boolean accepted =
          peer.name().startsWith("four")
              || (peer.name().startsWith("six") && peer.myAsn() == 64512);
      assertThat(
              List.of(
                  edited.recorder.isEstablished(peer.name()),
                  fresh.recorder.isEstablished(peer.name())))
          .as(peer.name())
          .containsOnly(accepted);
    }
    assertThat(difference(edited.advertised(), fresh.advertised()))
        .as("the router's routes")
        .isEmpty();
    assertThat(edited.accepted()).as("the node's routes").isEqualTo(fresh.accepted());
    assertThat(edited.recorder.problem()).isEmpty();
    assertThat(difference(edited.recorder.extras, fresh.recorder.extras)).as("refusals").isEmpty();
  }

  private static List<String> difference(Collection<String> actual, Collection<String> expected) {
    return Stream.concat(
            actual.stream().filter(line -> !expected.contains(line)).map("surplus: "::concat),
            expected.stream().filter(line -> !actual.contains(line)).map("missing: "::concat))
        .toList();
  }
}
