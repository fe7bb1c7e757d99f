package io.herald.lab.demo;

import io.herald.lab.Expectations;
import io.herald.lab.Lab;
import io.herald.lab.bgp.RoutedLab;
import io.herald.lab.network.Addresses;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.List;

/** The demo of a Service behind routers. If a step fails, the demo ends with an error. */
final class RoutedDemo {
  private static final String SAMPLES = "manifests/samples/article/";
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(60);
  private static final int PORT = 8080;

  private final RoutedLab routed;
  private final Lab lab;
  private final Narrator narrator;

  RoutedDemo(RoutedLab routed, Narrator narrator) {
    this.routed = routed;
    this.lab = routed.lab();
    this.narrator = narrator;
  }

  void play() {
    narrator.step(
        "The speakers form their cluster; each has its node's FRR speak with two routers");
    new Expectations(lab, WAIT_TIMEOUT).awaitMembers(lab.nodes().size());
    narrator.kubectl(
        lab, "get", "-n", "herald-system", "ipaddresspools,bgppeers,bgpadvertisements");

    narrator.step("Two nginx pods and a Service");
    narrator.kubectl(lab, "apply", "-f", SAMPLES + "nginx-deployment.yaml");
    narrator.kubectl(lab, "apply", "-f", SAMPLES + "dual-stack/nginx-service.yaml");
    var addresses = lab.awaitAddresses("default", "nginx-dual", 2, WAIT_TIMEOUT);
    narrator.kubectl(lab, "get", "svc", "nginx-dual");
    for (var address : addresses) {
      reach(address, lab.nodes());
    }
    new Expectations(lab, WAIT_TIMEOUT).awaitEvent("default", "nginx-dual", "nodeAssigned");
    narrator.expect(
        narrator.kubectl(lab, "describe", "svc", "nginx-dual"), List.of("protocol \"bgp\""));
    powerOff(addresses.get(0));
  }

  private void reach(String address, List<Node> nodes) {
    routed.awaitNextHops(routed.frr(), address, nodes, WAIT_TIMEOUT);
    routed.awaitNextHops(routed.bird(), address, nodes, WAIT_TIMEOUT);
    new Expectations(lab, WAIT_TIMEOUT).awaitPage(address, PORT);
    var router = routed.frr().host();
    var family = address.indexOf(':') < 0 ? "-4" : "-6";
    narrator.on(router, "ip", family, "route", "show", address);
    var url = "http://" + Addresses.inUrl(address) + ":" + PORT;
    narrator.expect(narrator.on(lab.clientHost(), "curl", "-sg", "-m", "5", url), List.of("nginx"));
  }

  private void powerOff(String address) {
    var victim = lab.nodes().get(lab.nodes().size() - 1);
    var left = lab.nodes().subList(0, lab.nodes().size() - 1);
    narrator.step("Power off " + victim + ", one of those that the router forwards to");
    routed.awaitBfd(WAIT_TIMEOUT);
    var requests = lab.client().start(ProbeSpec.tcp(address, PORT));
    long off = lab.powerOff(victim);
    long gone = routed.awaitNextHops(routed.frr(), address, left, WAIT_TIMEOUT);
    var result = requests.stop();
    narrator.say(
        "%.0f ms later the router forwards to the others alone. Requests: %d sent, %d lost.",
        (gone - off) / 1e6, result.sent(), result.lost());
    narrator.on(routed.frr().host(), "ip", "route", "show", address);
  }
}
