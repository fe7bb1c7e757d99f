package io.herald.datapath;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.datapath.kernel.FakeNft;
import io.herald.datapath.kernel.Nft;
import io.herald.datapath.local.FakeNetwork;
import io.herald.datapath.pods.LinuxPodKernel;
import io.herald.datapath.pods.PodRules;
import io.herald.datapath.pods.SilentPodDetector;
import io.herald.datapath.pods.SynSender;
import io.herald.datapath.pods.script.DetourRules;
import io.herald.model.net.Cidr;
import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.VirtualMacIo;
import io.herald.model.noderules.VirtualMacUse;
import io.herald.model.plan.LinkSelection;
import io.herald.model.report.CheckReport;
import io.herald.model.report.DataPlane;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.state.NodeProblems;
import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Which tables the settings and the other speakers' versions allow. ServedRulesIT runs them in a
 * kernel.
 */
@Tag("io")
class AddressRulesTest {
  private static final NodeRulesAddress WEB =
      new NodeRulesAddress(
          IpAddress.parse("10.9.0.1"),
          true,
          List.of(Cidr.parse("0.0.0.0/0")),
          List.of(
              new NodeRulesAddress.Port(
                  ThreeNodes.WEB,
                  false,
                  false,
                  List.of(
                      new NodeRulesAddress.Pod(IpAddress.parse("10.244.1.2"), 80, "a"),
                      new NodeRulesAddress.Pod(IpAddress.parse("10.244.2.2"), 80, "b")))),
          Optional.empty());

  private static final class IdleWire implements VirtualMacIo {
    @Override
    public Map<IpAddress, LinkSelection> announcing(Set<IpAddress> addresses) {
      return Map.of();
    }

    @Override
    public void use(VirtualMacUse use) {}

    @Override
    public void send(String link, byte[] frame) {}
  }

  /**
   * nft refuses every rule, so that nothing reaches this machine's kernel and each part reports
   * that it was attempted.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | true  | true  | true  | [answer ping, skip dead pods, use virtual MAC addresses]
          false | true  | true  | true  | [answer ping, use virtual MAC addresses]
          true  | false | true  | true  | [skip dead pods, use virtual MAC addresses]
          true  | true  | false | true  | [answer ping, skip dead pods]
          true  | true  | true  | false | []
          """)
  void eachPart_isTriedOnItsOwn_unlessItIsOffOrASpeakerLacksTheOverlay(
      boolean skip, boolean ping, boolean macs, boolean allHaveOverlay, String tried) {
    Nft refusing =
        FakeNft.running(
            (script, arguments) -> {
              if (script.contains("add rule")) {
                throw new IOException("refused");
              }
              return "";
            });
    var reports = ThreeNodes.reports();
    if (!allHaveOverlay) {
      reports.put("c", reports.get("c").withNodeRules(Optional.empty()));
    }
    try (var rules =
        AddressRules.start(
            "a",
            new AddressRules.Options(skip, ping, macs, ThreeNodes.TIMEOUT),
            refusing,
            new IdleWire(),
            new FakeNetwork(),
            podRules(skip, refusing, (pods, unwanted) -> 0))) {
      var initial = rules.status();
      rules.updateReports(reports);
      rules.updateDeadNodes(Set.of("b"));
      rules.updateTable(List.of(WEB));

      await().untilAsserted(() -> assertThat(rules.status()).isNotSameAs(initial));

      assertThat(new TreeSet<>(rules.status().problems().keySet())).hasToString(tried);
      assertThat(rules.status().skippedPods()).isEmpty();
      assertThat(rules.status().pingableAddresses()).isZero();
    }
  }

  @Test
  void speakerWithoutNodeRules_doesNotTurnOffTheGatewaysOfTheOthers() {
    var reports = ThreeNodes.reports();
    reports.put("c", reports.get("c").withNodeRules(Optional.empty()));
    var loopback =
        new Link("lo", 1, MacAddress.ZERO, true, true, List.of(Cidr.parse("10.9.0.11/24")));
    reports.put(
        "a",
        new SpeakerReport("a", reports.get("a").memberId(), List.of(loopback), false)
            .withNodeRules(reports.get("a").nodeRules()));
    var options = new AddressRules.Options(false, false, false, ThreeNodes.TIMEOUT);
    try (var rules =
        AddressRules.start(
            "a",
            options,
            FakeNft.running((script, arguments) -> ""),
            new IdleWire(),
            new FakeNetwork(),
            podRules(false, FakeNft.running((script, arguments) -> ""), (pods, unwanted) -> 0))) {
      rules.updateReports(reports);
      rules.updateTable(
          List.of(
              new NodeRulesAddress(
                  WEB.address(), false, List.of(), List.of(), IpAddress.tryParse("10.9.0.254"))));

      await().untilAsserted(() -> assertThat(rules.status().gateways()).hasSize(1));
    }
  }

  @Test
  void withCalicosEbpf_noPodIsSkipped() {
    var reports = ThreeNodes.reports();
    var calico =
        new CheckReport(
            CheckReport.Result.UNKNOWN,
            CheckReport.KubeProxy.HEALTHY,
            Map.of(),
            List.of(),
            List.of(),
            DataPlane.CALICO_EBPF,
            List.of());
    reports.put("a", reports.get("a").withChecks(Optional.empty(), calico));
    var scripts = new StringBuffer();
    var nft =
        FakeNft.running(
            (script, arguments) -> {
              scripts.append(script);
              return "";
            });
    var options = new AddressRules.Options(true, true, false, ThreeNodes.TIMEOUT);
    try (var rules =
        AddressRules.start(
            "a",
            options,
            nft,
            new IdleWire(),
            new FakeNetwork(),
            podRules(true, nft, (pods, unwanted) -> 0))) {
      rules.updateReports(reports);
      rules.updateDeadNodes(Set.of("b"));
      rules.updateTable(List.of(WEB));

      await().untilAsserted(() -> assertThat(rules.status().pingableAddresses()).isOne());
      assertThat(scripts).doesNotContain("add rule " + DetourRules.TABLE);
    }
  }

  @ParameterizedTest
  @CsvSource({"HEALTHY, 1, '[]', false", "ABSENT,  0, '[skip dead pods]', true"})
  void kernelWithoutDup_runsAllThatTheDataPlaneAllows(
      CheckReport.KubeProxy proxy, int skipped, String ruledOut, boolean noGateway) {
    var reports = ThreeNodes.reports();
    var loopback =
        new Link("lo", 1, MacAddress.ZERO, true, true, List.of(Cidr.parse("10.9.0.11/24")));
    var noRing =
        new NodeRulesStatus(NodeProblems.NO_DUP_MODULE, false, Set.of(), Set.of(), Map.of());
    reports.replaceAll(
        (node, report) ->
            new SpeakerReport(node, report.memberId(), List.of(loopback), false)
                .withNodeRules(Optional.of(noRing))
                .withChecks(
                    Optional.empty(),
                    new CheckReport(CheckReport.Result.UNKNOWN, proxy, Map.of(), List.of())));
    var routed =
        new NodeRulesAddress(
            WEB.address().next(), false, List.of(), List.of(), IpAddress.tryParse("10.9.0.254"));
    var nft = FakeNft.refusing("dup to", "No such file or directory");
    var options = new AddressRules.Options(true, true, true, ThreeNodes.TIMEOUT);
    try (var rules =
        AddressRules.start(
            "a",
            options,
            nft,
            new IdleWire(),
            new FakeNetwork(),
            podRules(true, nft, (pods, unwanted) -> 0))) {
      rules.updateReports(reports);
      rules.updateDeadNodes(Set.of("b"));
      rules.updateTable(List.of(WEB, routed));

      var status = await().until(rules::status, each -> each.pingableAddresses() == 1);
      assertThat(status.skippedPods()).hasSize(skipped);
      assertThat(status.virtualMacs().problem()).isEmpty();
      assertThat(status.problems().keySet()).hasToString(ruledOut);
      assertThat(status.gateways())
          .singleElement()
          .matches(
              gateway -> gateway.problem().equals(CheckReport.KubeProxy.REPLACED) == noGateway);
    }
  }

  @Test
  void fullSweepThatTakesLong_delaysNeitherTheSkippingOfADeadPodNorItsSweep() {
    var fullSweep = new CompletableFuture<Integer>();
    var targetedSweeps = new AtomicInteger();
    var nft = FakeNft.running((script, arguments) -> "");
    ConntrackPass conntrack =
        (pods, unwanted) -> pods.isEmpty() ? fullSweep.join() : targetedSweeps.incrementAndGet();
    try (var rules = startSkipping(podRules(true, nft, conntrack), nft)) {
      await().until(() -> rules.status().conntrackSweeps() == 1);

      rules.updateDeadNodes(Set.of("b"));

      await().until(() -> !rules.status().skippedPods().isEmpty() && targetedSweeps.get() > 0);
      assertThat(rules.status().conntrackSweeps()).isOne();
    } finally {
      fullSweep.complete(0);
    }
  }

  @Test
  void sweepThatFails_isReported_andRepeated() {
    var attempts = new AtomicInteger();
    var nft = FakeNft.running((script, arguments) -> "");
    ConntrackPass failsOnce =
        (pods, unwanted) -> {
          if (attempts.incrementAndGet() == 1) {
            throw new IOException("no buffer space");
          }
          return 0;
        };
    try (var rules = startSkipping(podRules(true, nft, failsOnce), nft)) {
      await().until(() -> rules.status().problems().containsValue("no buffer space"));
      await().until(() -> rules.status().problems().isEmpty());
    }
  }

  private static AddressRules startSkipping(PodRules pods, Nft nft) {
    var options = new AddressRules.Options(true, false, false, ThreeNodes.TIMEOUT);
    var rules = AddressRules.start("a", options, nft, new IdleWire(), new FakeNetwork(), pods);
    rules.updateReports(ThreeNodes.reports());
    rules.updateTable(List.of(WEB));
    return rules;
  }

  private interface ConntrackPass {
    int sweep(Set<IpAddress> pods, Predicate<Flow> unwanted) throws IOException;
  }

  private static PodRules podRules(boolean skips, Nft nft, ConntrackPass conntrack) {
    SynSender nowhere = (pod, port, bareAck) -> Optional.empty();
    var kernel =
        new LinuxPodKernel(nft, nowhere) {
          @Override
          public int sweep(Set<IpAddress> pods, Predicate<Flow> unwanted) throws IOException {
            return conntrack.sweep(pods, unwanted);
          }
        };
    var detector = new SilentPodDetector("a", skips, kernel, pods -> {});
    return new PodRules(
        "a", skips, ThreeNodes.TIMEOUT, kernel, detector, Threads.pool("sweep", 2, 100));
  }
}
