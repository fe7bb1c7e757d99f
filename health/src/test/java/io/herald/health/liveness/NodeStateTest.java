package io.herald.health.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The status of a node, and whether this speaker stands in for it. */
class NodeStateTest {

  /** The events are values of {@link HeartbeatStatus}, results of ARP probes, and elapsed times. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          never heard                        | UNKNOWN                                              | UNKNOWN      | false
          alive since the start              | HEARD                                                | UP           | false
          killed                             | HEARD NO_PROCESS                                     | SPEAKER_DOWN | true
          killed, its kernel answers         | HEARD NO_PROCESS arp                                 | SPEAKER_DOWN | true
          killed, then its node dies         | HEARD NO_PROCESS arp no-arp                          | NODE_DOWN    | false
          its node boots                     | HEARD NO_PROCESS arp no-arp arp                      | NODE_DOWN    | false
          its node boots, a new process      | HEARD SILENT no-arp arp RESTARTED                    | RESTARTED    | false
          power off, nobody asked yet        | HEARD SILENT                                         | NODE_DOWN    | true
          power off                          | HEARD SILENT no-arp                                  | NODE_DOWN    | false
          only its heartbeats are lost       | HEARD SILENT arp                                     | NODE_DOWN    | true
          it has lost its routes             | HEARD SILENT arp arp                                 | NODE_DOWN    | true
          silence told again                 | HEARD NO_PROCESS arp SILENT                          | SPEAKER_DOWN | true
          never heard, it only refuses       | NO_PROCESS                                           | UNKNOWN      | false
          the same, and nobody confirms      | NO_PROCESS 2s                                        | NODE_DOWN    | false
          the same, and another confirms     | NO_PROCESS 1s confirmed                              | SPEAKER_DOWN | true
          never heard, a new process         | RESTARTED 2s                                         | RESTARTED    | false
          the same, and another confirms     | RESTARTED 1s confirmed RESTARTED                     | SPEAKER_DOWN | true
          another confirms, its node dies    | SILENT confirmed no-arp confirmed                    | NODE_DOWN    | false
          another confirms, and it is heard  | confirmed HEARD 10s                                  | UP           | false
          another confirms before it shows   | confirmed 9s SILENT                                  | SPEAKER_DOWN | true
          another confirmed long before      | confirmed 10s SILENT 2s                              | NODE_DOWN    | false
          it leaves, and heartbeats are lost | HEARD LEAVING SILENT                                 | SPEAKER_DOWN | true
          found silent, another confirms     | HEARD NO_PROCESS no-arp confirmed                    | NODE_DOWN    | false
          not watched meanwhile              | HEARD UNKNOWN NO_PROCESS 2s                          | NODE_DOWN    | false
          told to stop                       | HEARD LEAVING                                        | LEAVING      | true
          stopped                            | HEARD LEAVING NO_PROCESS                             | SPEAKER_DOWN | true
          heard while it leaves              | LEAVING NO_PROCESS                                   | SPEAKER_DOWN | true
          replaced, has not joined yet       | HEARD NO_PROCESS 3s RESTARTED                        | SPEAKER_DOWN | true
          back a moment ago                  | HEARD NO_PROCESS 3s RESTARTED 2s HEARD               | UP           | true
          back                               | HEARD NO_PROCESS 3s RESTARTED 2s HEARD 10s           | UP           | false
          back, and has lost its routes      | HEARD NO_PROCESS 3s HEARD SILENT arp                 | NODE_DOWN    | true
          back, and killed once more         | HEARD NO_PROCESS 3s HEARD 10s NO_PROCESS             | SPEAKER_DOWN | true
          back, we are cut off for a moment  | HEARD NO_PROCESS HEARD no-arp                        | UP           | false
          the same, and killed once more     | HEARD NO_PROCESS HEARD no-arp NO_PROCESS             | SPEAKER_DOWN | true
          silent while it is to stop         | HEARD LEAVING no-arp NO_PROCESS                      | NODE_DOWN    | false
          away for a while                   | HEARD NO_PROCESS 299s                                | SPEAKER_DOWN | true
          away for good                      | HEARD NO_PROCESS 300s                                | NODE_DOWN    | true
          starts again and again, in vain    | HEARD NO_PROCESS 200s RESTARTED 50s NO_PROCESS 50s   | NODE_DOWN    | true
          away for good, a new process       | HEARD NO_PROCESS 300s RESTARTED                      | RESTARTED    | true
          """)
  void node_afterEvents_hasTheExpectedStatusAndStandIn(
      String what, String events, NodeStatus status, boolean standsIn) {
    AtomicLong now = new AtomicLong();
    NodeStates states = new NodeStates("self", true, now::get);
    for (String event : events.split(" ", -1)) {
      if (event.matches("\\d+s")) {
        now.addAndGet(Duration.parse("PT" + event).toNanos());
      } else if (event.equals("confirmed")) {
        states.confirmed("a");
      } else if (event.endsWith("arp")) {
        states.neighborProbe("a", event.equals("arp"));
      } else {
        states.heartbeat("a", HeartbeatStatus.valueOf(event), 0);
      }
    }

    assertThat(states.view().status("a")).as(what).isEqualTo(status);
    assertThat(states.states().get("a").standsIn(now.get()))
        .as("stands in: " + what)
        .isEqualTo(standsIn);
  }
}
