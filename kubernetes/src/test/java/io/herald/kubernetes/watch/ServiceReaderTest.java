package io.herald.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.Labels;
import io.herald.model.snapshot.Omissions;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServicePort;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ServiceReaderTest {

  private static JsonObject parse(String json) {
    return JsonParser.parseString(json.replace('\'', '"')).getAsJsonObject();
  }

  private static Service service(String json) {
    return ServiceReader.read(parse(json));
  }

  @Test
  void service_everyField_isRead() {
    Service service =
        service(
            """
            {'metadata':{'name':'web','namespace':'shop','uid':'u1','resourceVersion':'17',
              'creationTimestamp':'2026-11-23T10:00:00Z','labels':{'a':'b'},
              'annotations':{'metallb.io/address-pool':'p','metallb.io/allow-shared-ip':'k'}},
             'spec':{'type':'LoadBalancer','loadBalancerClass':'herald','loadBalancerIP':'10.0.0.9',
              'externalTrafficPolicy':'Local','healthCheckNodePort':31000,
              'ipFamilyPolicy':'PreferDualStack','ipFamilies':['IPv6','IPv4'],
              'clusterIP':'fd00::1','clusterIPs':['fd00::1','10.96.0.1'],
              'ports':[{'port':80},{'port':53,'protocol':'UDP','targetPort':'dns'}],
              'selector':{'app':'web'}},
             'status':{'loadBalancer':{'ingress':[
               {'ip':'192.168.1.1','ipMode':'VIP'},{'ip':'2001:db8::1'}]}}}
            """);
    assertThat(service.key()).hasToString("shop/web");
    assertThat(service.resourceVersion()).isEqualTo("17");
    assertThat(service.created()).hasToString("2026-11-23T10:00:00Z");
    assertThat(service.labels()).containsExactly(Map.entry("a", "b"));
    assertThat(service.annotations()).containsEntry("metallb.io/address-pool", "p");
    assertThat(service.loadBalancer()).isTrue();
    assertThat(service.loadBalancerClass()).contains("herald");
    assertThat(service.loadBalancerIp()).contains("10.0.0.9");
    assertThat(service.localTrafficOnly()).isTrue();
    assertThat(service.healthCheckNodePort()).isEqualTo(31000);
    assertThat(service.ipFamilyPolicy()).isEqualTo(IpFamilyPolicy.PREFER_DUAL_STACK);
    assertThat(service.ipFamilies()).containsExactly(IpFamily.IPV6, IpFamily.IPV4);
    assertThat(service.clusterIps())
        .containsExactly(IpAddress.parse("fd00::1"), IpAddress.parse("10.96.0.1"));
    assertThat(service.ports())
        .containsExactly(new ServicePort("TCP", 80), new ServicePort("UDP", 53));
    assertThat(service.selector()).isEqualTo(Map.of("app", "web"));
    assertThat(service.ingress())
        .containsExactly(IpAddress.parse("192.168.1.1"), IpAddress.parse("2001:db8::1"));
    assertThat(service.foreignIngress()).isFalse();
  }

  /** Fields that only kube-proxy acts on do not affect Herald, so they do not count as a change. */
  @Test
  void service_kubeProxyFields_areIgnored() {
    String service =
        "{'metadata':{'name':'web','namespace':'shop'},'spec':{'type':'LoadBalancer',%s"
            + "'clusterIP':'10.96.0.1','ports':[{'port':80%s}]}}";
    assertThat(
            service(
                service.formatted(
                    "'allocateLoadBalancerNodePorts':false,'internalTrafficPolicy':'Local',",
                    ",'targetPort':8080,'nodePort':30080")))
        .isEqualTo(service(service.formatted("", "")));
  }

  @Test
  void service_almostEmpty_isRead() {
    Service service = service("{'metadata':{'name':'a','namespace':'b'}}");
    assertThat(service.loadBalancer()).isFalse();
    assertThat(service.clusterIps()).isEmpty();
    assertThat(service.ipFamilyPolicy()).isEqualTo(IpFamilyPolicy.SINGLE_STACK);
    assertThat(service.loadBalancerClass()).isEmpty();
  }

  @Test
  void service_headless_hasNoClusterAddress() {
    Service service =
        service(
            "{'metadata':{'name':'a','namespace':'b'},"
                + "'spec':{'clusterIP':'None','clusterIPs':['None']}}");
    assertThat(service.clusterIps()).isEmpty();
  }

  @Test
  void service_onlyClusterIpOfOldServers_isRead() {
    Service service =
        service("{'metadata':{'name':'a','namespace':'b'},'spec':{'clusterIP':'10.0.0.1'}}");
    assertThat(service.clusterIps()).containsExactly(IpAddress.parse("10.0.0.1"));
  }

  @Test
  void service_hostNameInStatus_isForeign() {
    Service service =
        service(
            "{'metadata':{'name':'a','namespace':'b'},'status':{'loadBalancer':{'ingress':"
                + "[{'hostname':'lb.example'},{'ip':'10.0.0.1'}]}}}");
    assertThat(service.ingress()).containsExactly(IpAddress.parse("10.0.0.1"));
    assertThat(service.foreignIngress()).isTrue();
  }

  private static JsonObject many(int entries) {
    JsonObject many = new JsonObject();
    for (int i = 0; i < entries; i++) {
      many.addProperty("example.com/" + "n".repeat(40) + i, "v" + i);
    }
    return many;
  }

  private static Arguments flood(String name, Consumer<JsonObject> write) {
    return Arguments.of(name, write);
  }

  /** Each case fills a Service almost to the API server's size limit. */
  private static Stream<Arguments> floods() {
    return Stream.of(
        flood("labels", service -> service.getAsJsonObject("metadata").add("labels", many(12_000))),
        flood("selector", service -> service.getAsJsonObject("spec").add("selector", many(12_000))),
        flood(
            "ports",
            service -> {
              JsonArray ports = new JsonArray();
              for (int i = 1; i <= 30_000; i++) {
                JsonObject port = new JsonObject();
                port.addProperty("port", i);
                ports.add(port);
              }
              service.getAsJsonObject("spec").add("ports", ports);
            }),
        flood(
            "annotations",
            service -> {
              JsonObject annotations =
                  service.getAsJsonObject("metadata").getAsJsonObject("annotations");
              for (String name : List.of("address-pool", "loadBalancerIPs", "allow-shared-ip")) {
                annotations.addProperty("metallb.io/" + name, "x".repeat(80 << 10));
              }
            }),
        flood(
            "loadBalancerIP",
            service ->
                service
                    .getAsJsonObject("spec")
                    .addProperty("loadBalancerIP", "1".repeat(1 << 20))));
  }

  /**
   * Any user who can write Services can create thousands, each as large as the API server allows.
   */
  @ParameterizedTest(name = "{0}")
  @MethodSource("floods")
  void service_withAnyContent_retainsLittleMemory(String name, Consumer<JsonObject> write) {
    JsonObject service =
        parse(
            "{'metadata':{'name':'a','namespace':'b',"
                + "'annotations':{'metallb.io/allow-shared-ip':'k'}},"
                + "'spec':{'type':'LoadBalancer','externalTrafficPolicy':'Local'}}");
    write.accept(service);
    assertThat(ServiceReader.read(service).toString()).hasSizeLessThan(3_000);
    service.getAsJsonObject("spec").addProperty("type", "ClusterIP");
    assertThat(ServiceReader.read(service).toString()).hasSizeLessThan(900);
  }

  @Test
  void service_tooManyLabelsOrPorts_isReported() {
    JsonObject service =
        parse(
            "{'metadata':{'name':'a','namespace':'b',"
                + "'annotations':{'metallb.io/allow-shared-ip':'k'}},"
                + "'spec':{'type':'LoadBalancer','ports':[]}}");
    service.getAsJsonObject("metadata").add("labels", many(Labels.MAX_LABELS + 1));
    for (int i = 0; i <= ServicePort.MAX_PORTS; i++) {
      service.getAsJsonObject("spec").getAsJsonArray("ports").add(parse("{'port':" + i + "}"));
    }
    Service read = ServiceReader.read(service);
    assertThat(read.omissions()).isEqualTo(new Omissions(true, true, false));
    assertThat(read.labels()).isEmpty();
    assertThat(read.ports()).isEmpty();
  }

  /** Selectors are only compared, so long selectors that differ must stay different. */
  @Test
  void service_longSelectors_stayDifferent() {
    String service =
        "{'metadata':{'name':'a','namespace':'b','annotations':{'metallb.io/allow-shared-ip':'k'}},"
            + "'spec':{'type':'LoadBalancer','externalTrafficPolicy':'Local','selector':%s}}";
    Service one = service(service.formatted(many(500)));
    assertThat(one.selector()).isEqualTo(service(service.formatted(many(500))).selector());
    assertThat(one.selector()).isNotEqualTo(service(service.formatted(many(501))).selector());
  }

  /** Ports and the selector matter only for Services that share an address. */
  @Test
  void service_thatSharesNothing_keepsNoPorts() {
    Service alone =
        service(
            "{'metadata':{'name':'a','namespace':'b'},'spec':{'type':'LoadBalancer',"
                + "'externalTrafficPolicy':'Local','ports':[{'port':80}],'selector':{'app':'a'}}}");
    assertThat(alone.ports()).isEmpty();
    assertThat(alone.selector()).isEmpty();
  }

  /** The external IPs of all other Services are ignored and do not count as a change. */
  @ParameterizedTest
  @CsvSource({"true, 2", "True, 2", "false, 0", "'', 0"})
  void externalIps_areReadOnlyIfAnnouncementIsRequested(String wish, int read) {
    Service service =
        service(
            "{'metadata':{'name':'a','namespace':'b','labels':{'a':'b'},'annotations':"
                + "{'herald.io/announce-foreign':'%s'}},'spec':{'type':'ClusterIP','externalIPs':"
                    .formatted(wish)
                + "['10.0.0.1','10.0.0.1','nonsense','2001:db8::1']}}");
    assertThat(service.externalIps()).hasSize(read);
    assertThat(service.labels()).as("pools select by them").hasSize(read / 2);
  }

  /** The other values concern zones, which only kube-proxy uses. */
  @ParameterizedTest
  @CsvSource({
    "PreferSameNode, true",
    "PreferSameZone, false",
    "PreferClose, false",
    "'', false",
  })
  void trafficDistribution_onlyTheSameNodeMatters(String value, boolean prefersSameNode) {
    String service = "{'metadata':{'name':'a','namespace':'b'},'spec':{'type':'LoadBalancer'%s}}";
    Service plain = service(service.formatted(""));
    Service read = service(service.formatted(",'trafficDistribution':'" + value + "'"));
    assertThat(read.prefersSameNode()).isEqualTo(prefersSameNode);
    assertThat(read.equals(plain)).isEqualTo(!prefersSameNode);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'ports':[{'port':53,'protocol':'UDP'},{'port':80},{'port':443}] | ""         | 80
          'ports':[{'port':53,'protocol':'UDP'}]                          | ""         | 0
          'ports':[{'port':80}],'sessionAffinity':'None'                  | ""         | 80
          'ports':[{'port':80}],'sessionAffinity':'ClientIP'              | ""         | 0
          'ports':[{'port':80}],'loadBalancerSourceRanges':['10.0.0.0/8'] | ""         | 0
          'ports':[{'port':80}]                                           | 10.0.0.0/8 | 0
          """)
  void probePort_isTheFirstTcpPort_unlessProbesCouldMislead(String spec, String ranges, int port) {
    String annotations =
        "{'service.beta.kubernetes.io/load-balancer-source-ranges':'%s'}".formatted(ranges);
    String json = "{'metadata':{'annotations':%s},'spec':{'type':'LoadBalancer',%s}}";

    assertThat(service(json.formatted(annotations, spec)).probePort()).isEqualTo(port);
  }

  @ParameterizedTest
  @CsvSource({
    "LoadBalancer, false, false",
    "LoadBalancer, ' False ', false",
    "ClusterIP, false, false",
    "LoadBalancer, true, true",
    "LoadBalancer, no, true",
    "LoadBalancer, '', true",
  })
  void probeAnnotation_exemptsTheServiceOnlyIfFalse(String type, String value, boolean probed) {
    String json =
        "{'metadata':{'annotations':{'herald.io/announce-foreign':'true','herald.io/probe':'%s'}},"
            + "'spec':{'type':'%s','ports':[{'port':80}]}}";

    Service service = service(json.formatted(value, type));

    assertThat(service.exposure().probed()).isEqualTo(probed);
    assertThat(service.probePort()).isEqualTo(probed ? 80 : 0);
  }

  @ParameterizedTest
  @CsvSource({"default, kubernetes, 443", "default, web, 0", "tenant, kubernetes, 0"})
  void clusterIpService_hasProbePortOnlyIfItIsApiServerService(
      String namespace, String name, int port) {
    String json = "{'metadata':{'namespace':'%s','name':'%s'},'spec':{'ports':[{'port':443}]}}";

    assertThat(service(json.formatted(namespace, name)).probePort()).isEqualTo(port);
  }
}
