package io.herald.datapath.pods.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.OtherPods;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.AddressMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the ledger with its sweeps and their schedule. {@link LedgerScenario} explains the scripts.
 */
@Tag("slow")
class PodLedgerTest {
  private static final String ONE_POD = "ready=b1 +70 connect=b1 +1 ";
  private static final String TWO_PODS = "ready=b1,c2 +70 connect=b1 +1 ";

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a terminating pod vanishes   | ready=c2 terminating=b1 +5 terminating= mute=b1 +1 ?entries=b1 +2 ?entries=
          it has no successor          | ready= terminating=b1 +5 terminating= mute=b1 +3 ?entries=
          the table drops its address  | ready= terminating=b1 +5 table=absent mute=b1 +3 ?entries=
          it runs on for a while       | ready=c2 terminating=b1 +5 terminating= +600 ?entries=b1 mute=b1 +3 ?entries=
          a slow kubelet still lists it | ready=c2 terminating=b1 mute=b1 +600 ?entries=b1 stalled=b1 +1 ?entries=
          a terminating pod answers    | ready=c2 terminating=b1 stalled=b1 +600 ?entries=b1
          a completed pod stays listed | ready=c2 unready=b1 mute=b1 +600 ?entries=b1 stalled=b1 +1 ?entries=
          an unready pod answers       | ready=c2 unready=b1 stalled=b1 +600 ?entries=b1
          it is ready again            | ready=c2 unready=b1 mute=b1 +9 ready=b1,c2 unready= stalled=b1 +60 ?entries=b1
          its node is paused           | down=b mute=b1 stalled=b1 +50 ready=c2 unready=b1 +600 down= mute= +60 ?entries=b1
          a pod is deleted by force    | ready=c2 mute=b1 +3600 ?entries=b1 stalled=b1 +1 ?entries=
          a pod is relabelled          | ready=c2 +3600 stalled=b1 +10 ?entries=b1
          then its node is silent      | ready=c2 +5 dead=b mute=b1 stalled=b1 +19 dead= mute= +600 ?entries=b1
          its node was silent before   | dead=b mute=b1 +2 dead= mute= +1 ready=c2 +600 ?entries=b1
          its node reboots a day later | ready=c2 +86400 dead=b mute=b1 +8 reboot=b dead= +3 ?entries=
          its node stays dead          | ready=c2 +900 dead=b mute=b1 +20 ?entries=b1 +1 ?entries=
          its node is down, no vote    | ready=c2 +5 down=b mute=b1 stalled=b1 +20 ?entries=b1 +3 ?entries=
          a policy drops the probes    | ready=c2 mute=b1 +3600 ?entries=b1
          ... and its node is silent   | ready=c2 mute=b1 +9 dead=b +3 dead= +1 dead=b +3 dead= +600 ?entries=b1
          ... long after a pause       | dead=b mute=b1 +2 dead= +121 ready=c2 +600 ?entries=b1
          ... right after a pause      | dead=b mute=b1 +2 dead= +1 ready=c2 +600 ?entries=b1
          ... after it has restarted   | dead=b +8 ready= unready=b1 reboot=b dead= mute=b1 +9 ready=b1 unready= +1 ready=c2 +600 ?entries=b1
          a reboot is not reported     | old=b dead=b mute=b1 +8 reboot=b dead= +3 ready=c2 +600 ?entries=b1 stalled=b1 +1 ?entries=
          its speaker is updated       | old=b +1 dead=b mute=b1 +8 old= dead= +3 ready=c2 +600 ?entries=b1
          a short reboot               | dead=b mute=b1 +8 reboot=b dead= +3 ready= +5 ?entries=
          a long reboot                | dead=b mute=b1 +50 ready= unready=b1 +900 reboot=b dead= +900 ?entries=b1 unready= +2 ?entries=
          a reboot without a vote      | down=b mute=b1 +8 reboot=b down= ready=b3 +3 ?entries=
          a long pause                 | dead=b mute=b1 +50 ready= unready=b1 +300 table=absent +900 dead= mute= +60 ?entries=b1
          the last pod is replaced     | dead=b mute=b1 +50 ready= unready=b1 +3600 ?entries=b1 ready=c2 +1 ?entries=
          a new pod gets the address   | ready= terminating=b1 +5 terminating= mute=b1 +1 ready=c1 +60 ?entries=b1
          an unlisted pod gets it      | ready=c2 terminating=b1 +5 terminating= mute=b1 +9 connect=c1 mute= +600 ?entries=c1
          the table may lack pods      | table=partial ready=c2 mute=b1 stalled=b1 stray=b1 +600 ?entries=b1,b1
          kube-proxy is slow           | ready=c2 mute=b1 stalled=b1 +3 ?entries= stray=b1 +3 ?entries= stray=b1 +4 ?entries=
          """)
  void connection_isReset_onlyIfItsPodHasEnded(String what, String script) {
    new LedgerScenario().play(ONE_POD + script);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a UDP flow outlasts a silence | udp=b1 dead=b mute=b1 +4 ?skipped=b1 dead= mute= +60 ?entries=b1
          it moves after the proof      | udp=b1 dead=b mute=b1 +5 ?entries=b1 +1 ?entries=
          single requests move at once  | table=requests udp=b1 dead=b mute=b1 +1 ?entries=
          affinity waits for the proof  | table=sticky dead=b mute=b1 +5 ?skipped= +1 ?skipped=b1
          """)
  void session_endsOnlyWithProof(String what, String script) {
    new LedgerScenario().play("ready=b1,c2 +70 " + script);
  }

  /** The pod has two connections, b1 and b1.x. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a busy pod resets the ACK     | ready= unready=b1 busy=b1 stalled=b1.x +600 ?entries=b1,b1.x
          ... or one connection works   | ready= unready=b1 mute=b1 stalled=b1.x working=b1 +600 ?entries=b1,b1.x
          ... among many stalled ones   | crowd=b1 connect=b1.y ready= unready=b1 mute=b1 stalled=b1.crowd working=b1.y +60 ?entries=b1,b1.x,b1.crowd,b1.y
          ... with pauses               | ready=c2 mute=b1 stalled=b1.x working=b1 +9 working= +1 working=b1 +1 working= +1 ?entries=b1,b1.x
          ... until it stops            | ready=c2 mute=b1 stalled=b1.x working=b1 +9 working= +2 ?entries=b1
          a lossy client                | ready=c2 mute=b1 stalled=b1.x +600 ?entries=b1
          ... of an unready pod         | ready=c2 unready=b1 mute=b1 stalled=b1.x +600 ?entries=b1
          ... of an exempt Service      | table=unprobed ready=c2 stalled=b1.x +600 ?entries=b1
          ... beside one that works     | table=unprobed ready=c2 stalled=b1.x working=b1 +600 ?entries=b1,b1.x
          ... beside an upload          | ready=c2 mute=b1 stalled=b1.x waiting=b1 +600 ?entries=b1
          clients stall one by one      | ready=c2 mute=b1 +99 stalled=b1 +1 ?entries=b1.x +99 stalled=b1.x +1 ?entries=
          a stall outside the sample    | crowd=b1 connect=b1.y ready=c2 mute=b1 +99 stalled=b1.y +2 ?entries=b1,b1.x,b1.crowd
          more stalls than the sample   | crowd=b1 ready=c2 mute=b1 stalled=b1.crowd +3 ?entries=b1,b1.x
          a terminating pod still sends | ready=c2 terminating=b1 +1 terminating= mute=b1 working=b1 +600 ?entries=b1,b1.x working= +3 ?entries=
          a waiting client is watched   | ready=c2 mute=b1 +99 ?hurried=no waiting=b1 +1 ?hurried=yes waiting= +1 ?hurried=no
          ... unless its pod answers    | ready=c2 waiting=b1 +99 ?hurried=no
          ... or a connection works     | ready=c2 mute=b1 waiting=b1 working=b1.x +99 ?hurried=no
          """)
  void stall_countsOnlyAgainstItsConnection_andAnySignOfLifeOutweighsIt(
      String what, String script) {
    new LedgerScenario().play(ONE_POD + "connect=b1.x " + script);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nothing answers            | mute=b1 +20 ?entries=b1,b1.x +1 ?entries=
          its kernel answers         | kernel=b mute=b1 +600 ?skipped=b1 ?entries=b1,b1.x
          ... and a client stalls    | kernel=b mute=b1 stalled=b1.x ready=c2 unready=b1 +20 ?entries=b1,b1.x +3 ?entries=b1
          ... and no pod is ready    | kernel=b mute=b1 stalled=b1.x ready= unready=b1 +600 ?entries=b1,b1.x
          its pod answers            | +600 ?skipped=b1 ?entries=b1,b1.x
          ... although it is unready | +1 ready=c2 unready=b1 stalled=b1.x +600 ?entries=b1,b1.x
          ... and then stops         | +600 mute=b1 +19 ?entries=b1,b1.x +2 ?entries=
          only a connection works    | mute=b1 working=b1 +600 ?entries=b1 working= +21 ?entries=
          """)
  void deadNode_losesItsConnections_onlyIfNothingShowsLife(String what, String script) {
    new LedgerScenario().play(TWO_PODS + "connect=b1.x dead=b down=b " + script);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ready=c2 mute=b1 stalled=b1 +3                         | [STALLED]
          table=unprobed ready=c2 stalled=b1 +3                  | [STALLED_WITHOUT_PROBES]
          ready=c2 terminating=b1 +1 terminating= mute=b1 +3     | [TERMINATED]
          down=b mute=b1 +5 reboot=b down= ready=c2 +3           | [REBOOTED]
          dead=b mute=b1 +21                                     | [DEAD_NODE]
          udp=b1 stray=b1,b3 dead=b mute=b1 +5 ready=c2 +5       | []
          """)
  void reset_namesItsEvidence(String script, String evidence) {
    assertThat(new LedgerScenario().play(TWO_PODS + script).logged).hasToString(evidence);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          policy Local                | local=a1 +70 connect=a1 local=b2 terminating=a1 +3 terminating= mute=a1 +3 ?entries=
          ... and the pod completes   | local=a1 +70 connect=a1 local=b2 unready=a1 mute=a1 stalled=a1 +2 ?entries=
          another node is off for long | dead=c local=a1 +70 connect=a1 local=b2 mute=a1 stalled=a1 +2 ?entries=
          the pod left before the start | inside=b1 ready=c2 mute=b1 +30 ?entries=b1 stalled=b1 +1 ?entries=
          ... and some node is silent | inside=b1 ready=c2 dead=b mute=b1 stalled=b1 +10 ?entries=b1
          a client inside the cluster | ready=b1 +200 inside=b1 ready=c2 terminating=b1 +1 terminating= mute=b1 +63 ?entries=
          kube-proxy chooses it late  | ready=b1,c2 +200 connect=c2 ready=c2 +5 inside=b1 mute=b1 stalled=b1 +60 ?entries=c2
          a client of a new address   | ready=b1 +1 inside=b1 ready=c2 mute=b1 stalled=b1 +5 ?entries=
          ... or while one is added   | ready=b1 +200 table=wider +1 inside=b1 +9 ready=c2 mute=b1 stalled=b1 +5 ?entries=
          entries from before the start | stray=x0,a1,a2 ready=a2 +1 ?entries=a2
          a slow application          | ready=a1 +70 stray=a1 ready= unready=a2 +1 ?entries= +150 stray=x0 ready=a2 unready= +1 ?entries=
          kube-proxy starts late      | unready=a1 +5 stray=x0 +60 ?entries=
          a server on the node itself | inside=x0 ready=b1 mute=x0 stalled=x0 +600 ?entries=x0
          """)
  void sweep_findsEntriesWithoutAHistory(String what, String script) {
    new LedgerScenario().play(script);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          until the node returns     | ready=b1 dead=b +1 ?skipped= ready=b1,c2 +3600 ?skipped=b1 dead= +1 ?skipped=
          until kube-proxy must know | dead=b +1 ready=c2 unready=b1 +60 ?skipped=b1 +1 ?skipped=
          a pod that left earlier    | ready=c2 +5 dead=b +1 ?skipped=
          the last pods              | dead=b,c +60 ?skipped= ?entries=b1
          a reused IP address        | dead=b +1 ready=b1,c1,c2 +30 ?skipped= ready=c1,c2 +9 ready=c2 unready=c1 +9 ?skipped= ?entries=b1
          requests move at once      | table=requests udp=b1,c2 stray=b1 dead=b +1 ?entries=b1,c2
          connections wait for 20 s  | dead=b mute=b1 +20 ?entries=b1 +1 ?entries=
          the node returns briefly   | dead=b mute=b1 +15 dead= +1 dead=b +20 ?entries=b1 +1 ?entries=
          this node is cut off       | dead=b mute=b1 awaited=b +40 awaited= +19 ?entries=b1 +1 ?entries=
          an unresponsive pod        | udp=b1 stray=b1 unresponsive=b1 +60 ?skipped=b1 ?entries=b1,b1
          ... on a node without a vote | down=b mute=b1 unresponsive=b1 +1 ?skipped=b1 ?held=no
          ... is the last one alive  | unresponsive=b1 dead=c +1 ?skipped=c2
          """)
  void pod_isSkipped_whileAnotherCanServe(String what, String script) {
    new LedgerScenario().play(TWO_PODS + script);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a pause                  | ?held=no down=b mute=b1 +40 ?held=yes down= mute= +9 ?held=yes +1 ?held=no
          Kubernetes notices it    | dead=b mute=b1 +50 ready= unready=b1 +250 ?held=yes dead= ready=b1 unready= +2 ?held=yes
          another pod is not ready | unready=c2 dead=b mute=b1 +1 ?held=yes
          a pod starts elsewhere   | down=b mute=b1 +8 ready=c2 unready=b1 +1 ?held=no
          a reboot                 | down=b mute=b1 +8 ready= +1 ?held=no ready=b2 +1 ?held=no
          the pod network works    | dead=b +1 ?held=yes +2 ?held=no +99 ?held=no
          the pod answers first    | down=b mute=b1 +3 mute= +1 down= +5 ?held=yes
          a second pause           | down=b +1 down= +1 down=b mute=b1 +60 ?held=yes
          a pause after a fault    | down=b +3 ?held=no down= +1 ?held=no down=b mute=b1 +1 ?held=yes
          """)
  void port_isHeld_whileItsClientsCanOnlyWait(String what, String script) {
    new LedgerScenario().play(ONE_POD + script);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a pod vanishes     | ready=c2 terminating=b1 +1 terminating= +600 ?entries=b1 stalled=b1 +1 ?entries=
          its node is paused | ready=c2 +1 dead=b stalled=b1 +4 dead= +4 stalled= +600 ?entries=b1
          a pod is not ready | ready=c2 unready=b1 stalled=b1 +600 ?entries=b1
          the only pod waits | dead=b +60 ?held=yes
          """)
  void exemptService_getsNoProbes(String what, String script) {
    assertThat(new LedgerScenario().play("table=unprobed " + ONE_POD + script).probes).isZero();
  }

  @Test
  void longerSilentNodeTimeout_delaysTheReset() {
    new LedgerScenario(true, Duration.ofSeconds(60))
        .play(TWO_PODS + "dead=b mute=b1 +60 ?entries=b1 +1 ?entries=");
  }

  @Test
  void withoutSkipping_onlyPodsThatHaveEndedAreReset() {
    new LedgerScenario(false, Duration.ofSeconds(5))
        .play(
            TWO_PODS
                + "dead=b mute=b1 +60 ?skipped= ready=c2 +9 ?entries=b1 stalled=b1 +1 ?entries=");
  }

  @Test
  void idleLedger_stopsSweeping() {
    var scenario = new LedgerScenario().play(ONE_POD + "ready=c2 mute=b1 stalled=b1 +200");
    var before = List.of(scenario.fullSweeps, scenario.targetedSweeps, scenario.probes);

    scenario.play("+3600");

    assertThat(List.of(scenario.fullSweeps, scenario.targetedSweeps, scenario.probes))
        .isEqualTo(before);
  }

  /** The speaker starts, and then one pod is replaced every 2 s for two minutes. */
  @ParameterizedTest
  @CsvSource({"'', 30", "connect=c200, 60"})
  void changingPods_causeFewFullSweeps(String client, int targeted) {
    var scenario = new LedgerScenario();

    for (int pod = 1; pod <= 60; pod++) {
      scenario.play("ready=c200,b%d %s +2".formatted(pod, client));
    }

    assertThat(scenario.fullSweeps).isBetween(2, 5);
    assertThat(scenario.targetedSweeps).isLessThanOrEqualTo(targeted);
  }

  @Test
  void fullSweepThatBeganBeforeAPodLeft_doesNotHideItsConnections() {
    var ledger = new PodLedger("a", true, Duration.ZERO, new SweepSchedule());
    var pod = LedgerScenario.ADDRESS.next();
    var entry =
        new NodeRulesAddress(
            LedgerScenario.ADDRESS,
            false,
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.of(OtherPods.NONE),
            true,
            List.of(),
            Optional.empty());
    Sweep full = ledger.newSweep(Set.of(), PodDecisions.empty(), 0);
    ledger.update(
        AddressMap.of(List.of(entry), NodeRulesAddress::address),
        Map.of(),
        NodeView.EMPTY,
        Map.of(),
        1);
    Sweep targeted = ledger.newSweep(Set.of(pod), PodDecisions.empty(), 2);
    targeted.visit(LedgerScenario.flow(Flow.TCP, 1, pod, true, Flow.TcpState.IDLE));

    ledger.recordSweep(targeted, 3);
    ledger.recordSweep(full, 4);

    assertThat(ledger.startChecks(5)).hasSize(1);
  }

  @Test
  void sweep_keepsABoundedSample_thatHasConnectionsInEveryState() {

    var sweep =
        new Sweep(Set.of(), Set.of(), address -> Optional.of(Set.of()), (address, pod) -> false, 0);
    var first = new IpAddress(IpFamily.IPV4, 0, 0);

    for (int i = 0; i < 200_000; i++) {
      var pod = new IpAddress(IpFamily.IPV4, 0, i % 2000);
      sweep.visit(LedgerScenario.flow(Flow.TCP, 1, pod, true, Flow.TcpState.IDLE));
    }
    sweep.visit(LedgerScenario.flow(Flow.TCP, 2, first, true, Flow.TcpState.STALLED));
    sweep.visit(LedgerScenario.flow(Flow.TCP, 3, first, true, Flow.TcpState.WORKING));

    assertThat(sweep.collected()).hasSize(Sweep.MAX_PODS);
    assertThat(sweep.collected().get(new ServicePod(LedgerScenario.ADDRESS, first)).flows())
        .hasSize(Sample.SIZE + 2)
        .anyMatch(Flow::isStalled)
        .anyMatch(Flow::isWorking);
  }
}
