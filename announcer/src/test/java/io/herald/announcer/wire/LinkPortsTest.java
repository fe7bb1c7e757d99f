package io.herald.announcer.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.packets.frame.NeighborDiscovery;
import io.herald.packets.link.LinkScanner;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The problems of an interface are cleared when their cause ends. No interface is opened. */
class LinkPortsTest {

  private final WireProblems problems = new WireProblems();
  private final LinkPorts ports =
      new LinkPorts(
          false,
          (port, frame) -> {},
          new LinkPorts.Events() {
            @Override
            public void changed(
                List<Link> links, List<LinkCapture> ready, List<LinkCapture> removed) {}

            @Override
            public void died(LinkCapture port) {}
          },
          problems);

  @Test
  void interfaceIsGone_itsProblemsEnd() {
    problems.interfaceFailed("testTcx", "No such device exists");
    problems.groupRefused("eth1", IpAddress.parse("ff02::1:ff00:1"), "No such device");
    problems.standInSelfTestFinished("k8s-node", "eth2", false);

    ports.reconcile(new LinkScanner.Scan(List.of(), Map.of(), new TreeMap<>(), new TreeMap<>()));

    assertThat(problems.current())
        .extracting(WireProblem::kind)
        .containsExactly(WireProblem.Kind.NO_USABLE_INTERFACE);
  }

  @Test
  void refusedGroups_areAProblemUntilNoneIsNeeded() {
    List<IpAddress> addresses = List.of(IpAddress.parse("fd00::1"), IpAddress.parse("fd00::2"));
    for (IpAddress address : addresses) {
      ports.listenFor(address);
      problems.groupRefused("eth0", NeighborDiscovery.solicitedNodeGroup(address), "no memory");
    }

    ports.stopListeningFor(addresses.get(1));
    assertThat(problems.current()).singleElement().asString().contains("ff02::1:ff00:1 ");
    ports.stopListeningFor(addresses.get(0));
    assertThat(problems.current()).isEmpty();
  }
}
