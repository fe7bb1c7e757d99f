package io.herald.model.state;

import static io.herald.model.json.Records.texts;

import io.herald.model.net.Cidr;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.report.CheckReport;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.CheckReport.Result;
import io.herald.model.report.CiliumAgent;
import io.herald.model.report.DataPlane;
import io.herald.model.report.SpeakerReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A {@link SpeakerReport} as the speaker's HTTP endpoint {@code /state} shows it. The components'
 * names are the JSON field names.
 *
 * @param lane the speaker's ID as a cluster member
 * @param forwarding the result of the forwarding check
 */
public record ReportEntry(
    String node,
    String lane,
    boolean leaving,
    String forwarding,
    String kubeProxy,
    String dataPlane,
    String ciliumAgent,
    List<Interface> interfaces) {

  public record Interface(
      String name,
      String mac,
      boolean carrier,
      boolean arp,
      List<String> subnets,
      List<String> unrouted,
      List<String> memberMacs) {}

  public static ReportEntry of(SpeakerReport report) {
    return new ReportEntry(
        report.node(),
        report.memberId().toString(),
        report.leaving(),
        report.checks().result().label(),
        report.checks().kubeProxy().label(),
        report.checks().dataPlane().label(),
        report.checks().cilium().label(),
        report.links().stream().map(ReportEntry::entry).toList());
  }

  private static Interface entry(Link link) {
    return new Interface(
        link.name(),
        link.mac().toString(),
        link.carrier(),
        link.arp(),
        texts(link.subnets()),
        texts(link.unrouted()),
        texts(link.memberMacs()));
  }

  /**
   * Converts this JSON form back to a speaker's report. The result is empty if the node's name or a
   * valid cluster member ID is missing.
   */
  public Optional<SpeakerReport> toReport() {
    if (node.isEmpty() || !lane.matches(".+:\\d+#.*")) {
      return Optional.empty();
    }
    List<Link> links = new ArrayList<>();
    for (Interface entry : interfaces) {
      links.add(
          new Link(
              entry.name(),
              links.size() + 1,
              mac(entry.mac()),
              entry.carrier(),
              entry.arp(),
              entry.subnets().stream().map(Cidr::parse).toList(),
              entry.unrouted().stream().map(Cidr::parse).toList(),
              entry.memberMacs().stream().map(ReportEntry::mac).toList()));
    }
    return Optional.of(
        new SpeakerReport(node, new MemberId(lane), links, leaving)
            .withChecks(Optional.empty(), checks()));
  }

  /**
   * Returns the result of the forwarding check and the state of kube-proxy. Absent values give
   * {@code NOT_RUN} and {@code UNKNOWN}.
   */
  public CheckReport checks() {
    return new CheckReport(
        labelled(Result.values(), Result::label, forwarding).orElse(Result.NOT_RUN),
        labelled(KubeProxy.values(), KubeProxy::label, kubeProxy).orElse(KubeProxy.UNKNOWN),
        Map.of(),
        List.of(),
        List.of(),
        labelled(DataPlane.values(), DataPlane::label, dataPlane).orElse(DataPlane.KUBE_PROXY),
        List.of(),
        List.of(),
        labelled(CiliumAgent.values(), CiliumAgent::label, ciliumAgent).orElse(CiliumAgent.UNKNOWN),
        List.of());
  }

  private static <T> Optional<T> labelled(T[] values, Function<T, String> label, String wanted) {
    return Stream.of(values).filter(value -> label.apply(value).equals(wanted)).findAny();
  }

  private static MacAddress mac(String text) {
    return text.isEmpty() ? MacAddress.ZERO : MacAddress.parse(text);
  }
}
