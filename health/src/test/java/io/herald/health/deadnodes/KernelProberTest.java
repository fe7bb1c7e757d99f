package io.herald.health.deadnodes;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.deadnodes.verdict.SilentNode;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.neighbor.LanHostProbes.Result;
import io.herald.health.neighbor.NeighborPath;
import io.herald.health.probe.TcpProbe;
import io.herald.model.net.Cidr;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order of the probes: ARP is used only if TCP finds nothing. */
@Tag("io")
class KernelProberTest {
  /** With this many nodes, the pause between ARP probes outlasts a test. */
  private static final List<SpeakerReport> NODES =
      IntStream.rangeClosed(1, 200).mapToObj(KernelProberTest::report).toList();

  private static final SilentNode NODE = SilentNode.of(NODES.get(1));

  private final List<String> sent = new CopyOnWriteArrayList<>();
  private TcpProbe.Result tcp = TcpProbe.Result.NONE;
  private Result arp = Result.ANSWERED;
  private boolean hasSockets = true;

  private static SpeakerReport report(int number) {
    String host = "192.0.2." + number;
    MacAddress mac = MacAddress.parse("02:00:00:00:00:%02x".formatted(number));
    Link link = new Link("eth0", 2, mac, true, true, List.of(Cidr.parse(host + "/24")));
    return new SpeakerReport("n" + number, new MemberId(host + ":7946#1"), List.of(link), false);
  }

  private final class FakeNetwork implements RealKernel.Tcp, LanHostProbes {
    @Override
    public TcpProbe.Result connect(List<InetSocketAddress> ports, Duration timeout)
        throws IOException {
      if (!hasSockets) {
        throw new IOException("too many open files");
      }
      sent.add("tcp");
      return tcp;
    }

    @Override
    public List<Link> links() {
      return NODES.get(0).links();
    }

    @Override
    public CompletionStage<Result> check(List<NeighborPath> paths, Duration timeout) {
      paths.forEach(
          path ->
              sent.add(path.remote().equals(NODE.links().stream().findFirst()) ? "arp" : "stray"));
      return CompletableFuture.completedStage(arp);
    }
  }

  private KernelProber signs(Executor executor) {
    return new KernelProber(
        new InetSocketAddress("192.0.2.1", 7946),
        new RealKernel(new FakeNetwork(), executor),
        new FakeNetwork(),
        host -> new CompletableFuture<>(),
        () -> NODES);
  }

  private static <T> T result(CompletionStage<T> probe) {
    return probe.toCompletableFuture().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  @ParameterizedTest
  @CsvSource({
    "ACCEPTED, SILENT, tcp, true, ANSWERED",
    "REFUSED, SILENT, tcp, true, ANSWERED",
    "NONE, ANSWERED, tcp arp, true, ANSWERED",
    "NONE, SILENT, tcp arp, false, SILENT",
    "NONE, NOT_PROBED, tcp arp, false, NOT_PROBED",
  })
  void probesAndResults(
      TcpProbe.Result byTcp,
      Result byArp,
      String probes,
      boolean respondsQuickly,
      Result expected) {
    tcp = byTcp;
    arp = byArp;

    assertThat(result(signs(Runnable::run).respondsQuickly(NODE))).isEqualTo(respondsQuickly);
    assertThat(sent).containsExactly(probes.split(" "));
    sent.clear();
    assertThat(result(signs(Runnable::run).probe(NODE))).isEqualTo(expected);
    assertThat(sent).containsExactly(probes.split(" "));
  }

  @Test
  void tcpProbeHangs_arpDoesNotWaitForIt() {
    assertThat(result(signs(neverRun -> {}).probe(NODE))).isEqualTo(Result.ANSWERED);
    assertThat(sent).containsExactly("arp");
  }

  @Test
  void noSocketCanBeOpened_nodeCountsAsAlive() {
    hasSockets = false;
    arp = Result.SILENT;
    assertThat(result(signs(Runnable::run).probe(NODE))).isEqualTo(Result.ANSWERED);
  }

  @Test
  void onlyArpAnswers_isNotRepeatedUntilTcpHasAnswered() {
    KernelProber signs = signs(Runnable::run);
    assertThat(result(signs.probe(NODE))).isEqualTo(Result.ANSWERED);
    assertThat(result(signs.probe(NODE))).isEqualTo(Result.ANSWERED);
    assertThat(sent).containsExactly("tcp", "arp", "tcp");

    tcp = TcpProbe.Result.REFUSED;
    assertThat(result(signs.probe(NODE))).isEqualTo(Result.ANSWERED);
    tcp = TcpProbe.Result.NONE;
    arp = Result.SILENT;
    assertThat(result(signs.probe(NODE))).isEqualTo(Result.SILENT);
  }
}
