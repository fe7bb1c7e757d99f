package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.invariants.ExpectedFaults;
import io.herald.lab.node.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an error can affect a client, and that advice follows from the evidence. */
@OnCluster
class AdviceIT extends TrafficFixture {
  private static final String NAT_CARD = "enp0s3";
  private static final String NAT_MAC = "08:00:27:00:00:01";

  AdviceIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
  }

  @Test
  void identicalNatCards_areNoProblem_butADuplicateOfAnAnnouncingCardIs() {
    herald.pool("192.168.1.180/32");
    herald.web("web", 1);
    herald.awaitPage(herald.awaitAddress("web"));
    try {
      addNatCard(a, NAT_MAC);
      addNatCard(c, NAT_MAC);
      // The card leads nowhere, so its duplicate address does not disturb the LAN.
      addNatCard(b, a.host().addresses().mac());
      awaitBothCommands(
          1,
          output ->
              assertThat(output)
                  .containsPattern("ERROR .*%s of %s.*DuplicateMAC".formatted(NAT_CARD, b.name()))
                  .doesNotContain(NAT_MAC));

      b.namespace().ip("link del " + NAT_CARD);
      addNatCard(b, NAT_MAC);
      pause(5000);

      awaitBothCommands(0, output -> assertThat(output).doesNotContain("DuplicateMAC"));
    } finally {
      cluster.nodes().forEach(node -> node.namespace().run("ip", "link", "del", NAT_CARD));
    }
  }

  @Test
  @ExpectedFaults({ExpectedFaults.EXIT, "[Mm]emory"})
  void speakersCrashAtTheirMemoryLimit_theFirstAdviceNamesIt() {
    try {
      setMemory("64Mi", "64Mi");

      awaitBothCommands(
          1,
          output -> {
            assertThat(output).containsPattern("memory limit of (only )?64Mi");
            assertThat(output.lines().filter(line -> line.contains("Fix: ")))
                .noneMatch(line -> line.contains("TCP"))
                .first()
                .asString()
                .contains("resources.limits.memory");
          });
    } finally {
      setMemory("160Mi", "320Mi");
      herald.awaitSpeakers();
    }
  }

  /** Gives a node a card in a network of its own, as VirtualBox does. */
  private static void addNatCard(Node node, String mac) {
    node.namespace()
        .ip("link add %s address %s type veth peer name veth-nat".formatted(NAT_CARD, mac));
    node.namespace().ip("address add 10.0.2.15/24 dev " + NAT_CARD);
    node.namespace().ip("link set veth-nat up");
    node.namespace().ip("link set " + NAT_CARD + " up");
  }

  /** Replaces all speakers at once, because a rolling update would stop at the first. */
  private void setMemory(String request, String limit) {
    herald.kubectl(
        "-n herald-system set resources daemonset/speaker -c speaker --requests=memory=%s --limits=memory=%s"
            .formatted(request, limit));
    herald.deleteSpeakers();
  }

  private void awaitBothCommands(int exit, Consumer<String> check) {
    for (String command : List.of("doctor", "status")) {
      await()
          .atMost(Duration.ofSeconds(90))
          .pollInterval(Duration.ofSeconds(2))
          .untilAsserted(
              () -> {
                var result = terminal.run("bin/herald " + command);
                assertThat(result.exit()).as(result.output()).isEqualTo(exit);
                check.accept(result.output());
              });
    }
  }
}
