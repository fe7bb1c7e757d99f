package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VirtualMachine;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.bench.Workload;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.TimeBounds;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;

/**
 * A debugger suspends the threads of the allocator's actor system, while its process keeps sending
 * the heartbeats that the other speakers trust.
 */
@NeedsRoot
@DisabledIfEnvironmentVariable(
    named = "HERALD_NATIVE",
    matches = "true",
    disabledReason = "it needs a Java debugger")
@Tag("timed")
class StuckActorsIT {
  private static final String DEBUGGER_PORT = "5005";

  @Test
  void speaker_becomesUnreachable_failsItsLivenessProbe_andItsAddressStaysAnswered() {
    var agent =
        "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:"
            + DEBUGGER_PORT;
    var options =
        LabOptions.defaults()
            .withNodes(3)
            .withSpeakerEnvironment(Map.of("JAVA_TOOL_OPTIONS", agent));
    try (var cluster = Cluster.start(options)) {
      var lab = cluster.lab();
      var stuck = new Workload(lab).awaitAllocator(Cluster.WAIT_TIMEOUT);
      var other = lab.nodes().stream().filter(node -> node != stuck).findFirst().orElseThrow();
      cluster.configure(Cluster.annotated("web", "herald.io/preferred-node: " + stuck.name()));
      var address = cluster.serve("web");
      var questions = cluster.client().start(ProbeSpec.neighbor(address).every(100));
      await().until(() -> liveness(stuck), "200"::equals);
      var debugged = attach(stuck);

      Lab.poll(
          "the stuck speaker to become unreachable",
          Cluster.WAIT_TIMEOUT,
          () -> {
            suspendActors(debugged);
            return Optional.of(cluster.expect().members(other))
                .filter(members -> members.size() == 2);
          });
      assertThat(liveness(stuck)).isIn("timeout", "500");

      // The lab has no kubelet that would act on the liveness probe.
      lab.speaker(stuck).kill();
      lab.speaker(stuck).start();
      cluster.assertOneAnswerer(cluster.serveNew("new"));
      TimeBounds.assertOutageBelow(questions.stop().longestGapMillis(), 3000, questions.stop());
    }
  }

  /** Returns the HTTP status of the liveness probe, or "timeout". */
  private static String liveness(Node node) {
    int timedOut = 28;
    var result =
        node.namespace()
            .run("curl", "-sm5", "-o/dev/null", "-w%{http_code}", "http://127.0.0.1:8558/alive");
    return result.exit() == timedOut ? "timeout" : result.output();
  }

  private static VirtualMachine attach(Node node) {
    var connector =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(each -> each.name().equals("com.sun.jdi.SocketAttach"))
            .findFirst()
            .orElseThrow();
    var arguments = connector.defaultArguments();
    arguments.forEach(
        (name, argument) ->
            argument.setValue(
                Map.of("hostname", "127.0.0.1", "port", DEBUGGER_PORT)
                    .getOrDefault(name, argument.value())));
    return node.namespace().call(() -> connector.attach(arguments));
  }

  /**
   * Suspends the threads of Akka's dispatchers, which may have started new ones since the last
   * call.
   */
  private static void suspendActors(VirtualMachine speaker) {
    speaker.allThreads().stream()
        .filter(thread -> thread.name().startsWith("herald-akka") && !thread.isSuspended())
        .forEach(ThreadReference::suspend);
  }
}
