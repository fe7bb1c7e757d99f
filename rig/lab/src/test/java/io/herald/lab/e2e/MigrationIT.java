package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.commands.HeraldCommand;
import io.herald.lab.Checkout;
import io.herald.lab.Expectations;
import io.herald.lab.KeptLogs;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.apiserver.json.Json;
import io.herald.model.testing.NeedsRoot;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Migrates a cluster from an old MetalLB, configured by a ConfigMap, to Herald. The test runs the
 * commands of docs/migrating.md. Migration from a MetalLB with custom resources is tested on the
 * real cluster.
 */
@NeedsRoot
class MigrationIT {
  private static final String NAMESPACE = "metallb-system";
  private static final String GROUP = "metallb.io/v1beta1";
  private static final String POOL = "metallb.io/ip-allocated-from-pool";
  private static final String OF_CLASS = "loadBalancerClass: metallb";

  /** A Service of another load balancer. */
  private static final String THEIRS = "theirs";

  /** A Service whose address another host keeps answering for. */
  private static final String HELD = "held";

  private static final Duration WAIT_TIMEOUT = Cluster.WAIT_TIMEOUT;

  private static final String CONFIG_MAP =
      """
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: config, namespace: metallb-system}
      data:
        config: |
          address-pools:
          - name: lan
            protocol: layer2
            addresses: [192.168.1.210-192.168.1.220]
          - name: reserved
            protocol: layer2
            auto-assign: false
            addresses: [192.168.1.230/32]
      """;

  private final MigrationPage page = new MigrationPage();
  private Map<String, String> settings = Map.of();
  private Lab lab;

  /** Starts a lab without any Herald objects. Its speakers will have these settings. */
  private void start(Map<String, String> settingsToCarryOver) {
    settings = settingsToCarryOver;
    var environment = new HashMap<>(settings);
    environment.put("HERALD_NODE_NAMESPACE", NAMESPACE);
    lab = Lab.start(LabOptions.defaults().withoutSpeakers().withSpeakerEnvironment(environment));
    kubectl("delete -k manifests/base --ignore-not-found");
    kubectl("apply -f manifests/samples/article/nginx-deployment.yaml");
    kubectl("apply -f rig/lab/src/test/resources/metallb/program.yaml");
  }

  @AfterEach
  void close() throws IOException {
    KeptLogs.copy(lab.folder(), Checkout.file("rig/lab/target/e2e-logs").resolve("MigrationIT"));
    lab.close();
  }

  private String kubectl(String command) {
    return lab.kubectl(command.split(" ")).orThrow("kubectl " + command);
  }

  private void awaitEndpoints(int services) {
    Lab.poll(
        "endpoints that serve",
        WAIT_TIMEOUT,
        () ->
            Optional.of(
                    lab.api().list("discovery.k8s.io/v1", "EndpointSlice", "default").stream()
                        .filter(slice -> slice.toString().contains("\"ready\":true"))
                        .count())
                .filter(serving -> serving >= services));
  }

  /**
   * MetalLB handled only one load balancer class. The flag was in its DaemonSet, and the page
   * carries it over to a ConfigMap. MetalLB keeps answering on a node that the API server cannot
   * reach.
   */
  @Test
  void configMapBasedCluster_starts_keepsItsAddressesAndSwitchesToCustomResources()
      throws Exception {
    start(Map.of("HERALD_SERVICES_LOAD_BALANCER_CLASS", "metallb"));
    lab.api().applyYaml(CONFIG_MAP);
    lab.api().applyYaml(service("web", "", "192.168.1.215", OF_CLASS));
    lab.api()
        .applyYaml(
            service(
                "asked", "metallb.universe.tf/address-pool: reserved", "192.168.1.230", OF_CLASS));
    lab.api().applyYaml(service(HELD, POOL + ": lan", "192.168.1.216", OF_CLASS));
    lab.api().applyYaml(service(THEIRS, "", "203.0.113.7"));
    awaitEndpoints(4);
    var before = addresses();
    page.commands("Carry over MetalLB's flags").stream()
        .filter(command -> command.contains("create configmap"))
        .forEach(command -> kubectl(command.replace("NAME", "metallb")));
    var otherHost = lab.lan().plug("other", lab.addresses().otherHost());
    otherHost.namespace().ip("addr add 192.168.1.216/32 dev eth0");

    comesUp();

    assertThat(addresses()).isEqualTo(before);
    assertThat(annotations("web")).containsEntry(POOL, "lan");
    assertThat(annotations("asked")).containsEntry(POOL, "reserved");
    assertThat(annotations(THEIRS)).isEmpty();
    assertThat(events(THEIRS)).isEmpty();
    assertIsDefended("192.168.1.216", otherHost.addresses().mac());

    var written = services();
    var converted = new StringWriter();
    assertThat(herald(converted, "convert", "-n", NAMESPACE)).isZero();
    assertThat(
            herald("plan", "-f", file(converted.toString()), "-n", NAMESPACE, "--lb-class=metallb"))
        .isZero();
    kubectl("apply -f " + file(converted.toString()));
    new Expectations(lab, WAIT_TIMEOUT).awaitEvent(NAMESPACE, "config", "ConfigurationIgnored");
    assertThat(services()).isEqualTo(written);
    assertThat(herald("check", "-n", NAMESPACE, "--lb-class=metallb")).isZero();
  }

  private void assertIsDefended(String address, String mac) {
    var expect = new Expectations(lab, WAIT_TIMEOUT);
    var conflict = expect.awaitEvent("default", HELD, "AddressConflict");
    assertThat(Json.text(conflict, "message")).contains(mac, "Herald continues to announce it");
    expect.awaitMetric("herald_address_conflict{ip=\"%s\",mac=\"%s\"} 1.0".formatted(address, mac));
  }

  /** Returns a Service with the fields that MetalLB 0.9 and current MetalLB write. */
  private static String service(String name, String annotations, String address, String... spec) {
    return Cluster.annotated(name, annotations, spec)
        + "status: {loadBalancer: {ingress: [{ip: %s, ipMode: VIP}]}}\n".formatted(address);
  }

  /**
   * Migrates from MetalLB to Herald as the page describes, and then starts the speakers as the
   * DaemonSet specifies. A pending Service shows when allocation has begun.
   */
  private void comesUp() {
    page.commands("Stop MetalLB").forEach(this::kubectl);
    page.commands("Start Herald").forEach(this::kubectl);
    page.commands("Take MetalLB's rights away").forEach(this::kubectl);
    assertDaemonSetMeansTheLabsSpeakers();
    assertOnlyHeraldsRights();

    var old = addresses();
    // The first address is outside the lab, and another host also answers for the second.
    old.keySet().removeAll(Set.of(THEIRS, HELD));
    var given = old.values().stream().flatMap(List::stream).distinct().toList();
    lab.api().applyYaml(Cluster.annotated("waiting", "", OF_CLASS));
    // The earlier calls came from the CLI, which has a user's permissions.
    lab.api().calls().clear();
    lab.nodes().forEach(node -> lab.speaker(node).start());
    assertThat(given).doesNotContain(lab.awaitAddress("default", "waiting", WAIT_TIMEOUT));
    given.forEach(address -> lab.awaitAnnouncer(address, WAIT_TIMEOUT));
    lab.api().delete("v1", "Service", "default", "waiting");
    assertThat(Grant.calls(lab))
        .as("called, but not granted")
        .allMatch(call -> grants().stream().anyMatch(grant -> grant.allows(call)));
  }

  private Set<Grant> grants() {
    return Grant.applied(lab, NAMESPACE);
  }

  /**
   * The lab starts the speakers itself, so this checks that the applied DaemonSet would start them
   * in the same way.
   */
  private void assertDaemonSetMeansTheLabsSpeakers() {
    var daemonSet = lab.api().get("apps/v1", "DaemonSet", NAMESPACE, "speaker").orElseThrow();
    var container = daemonSet.at("/spec/template/spec/containers/0");
    assertThat(container.path("image").asText()).startsWith("herald:");
    assertThat(container.path("env"))
        .filteredOn(variable -> Json.text(variable, "name").equals("HERALD_NODE_NAMESPACE"))
        .singleElement()
        .satisfies(
            variable ->
                assertThat(variable.at("/valueFrom/fieldRef/fieldPath").asText())
                    .isEqualTo("metadata.namespace"));
    var configMap = container.at("/envFrom/0/configMapRef/name").asText();
    var carriedOver =
        lab.api()
            .get("v1", "ConfigMap", NAMESPACE, configMap)
            .map(map -> Json.MAPPER.convertValue(map.path("data"), Map.class))
            .orElse(Map.of());
    assertThat(settings).isEqualTo(carriedOver);
  }

  /** Herald's service account has the same name as MetalLB's. */
  private void assertOnlyHeraldsRights() {
    var bindings = new ArrayList<ObjectNode>();
    for (var kind : List.of("RoleBinding", "ClusterRoleBinding")) {
      bindings.addAll(lab.api().list("rbac.authorization.k8s.io/v1", kind, ""));
    }
    assertThat(bindings)
        .filteredOn(binding -> binding.path("subjects").toString().contains("\"speaker\""))
        .extracting(binding -> binding.at("/roleRef/name").asText())
        .containsExactlyInAnyOrder("herald-speaker", "herald-speaker", "herald-dead-endpoints");
  }

  /**
   * Returns the addresses and annotations of every Service that already had an address, by name.
   */
  private Map<String, String> services() {
    var services = new TreeMap<String, String>();
    addresses().forEach((name, all) -> services.put(name, all + " " + annotations(name)));
    return services;
  }

  private Map<String, List<String>> addresses() {
    var addresses = new TreeMap<String, List<String>>();
    loadBalancers().forEach(s -> addresses.put(Json.text(s, "metadata", "name"), addresses(s)));
    return addresses;
  }

  private List<ObjectNode> loadBalancers() {
    return lab.api().list("v1", "Service", "default").stream()
        .filter(service -> Json.text(service, "spec", "type").equals("LoadBalancer"))
        .filter(service -> !Json.text(service, "metadata", "name").equals("waiting"))
        .toList();
  }

  private static List<String> addresses(ObjectNode service) {
    return Json.at(service, "status", "loadBalancer", "ingress").findValuesAsText("ip");
  }

  private Map<String, String> annotations(String service) {
    var object = lab.api().get("v1", "Service", "default", service).orElseThrow();
    var annotations = new TreeMap<String, String>();
    Json.fields(Json.at(object, "metadata", "annotations"))
        .forEach(entry -> annotations.put(entry.getKey(), entry.getValue().asText()));
    return annotations;
  }

  private List<String> events(String service) {
    return lab.api().list("v1", "Event", "default").stream()
        .filter(event -> Json.text(event, "involvedObject", "name").equals(service))
        .map(event -> Json.text(event, "reason"))
        .toList();
  }

  private String file(String text) throws IOException {
    return Files.writeString(Files.createTempFile(lab.folder(), "config", ".yaml"), text)
        .toString();
  }

  private int herald(String... arguments) {
    return herald(new StringWriter(), arguments);
  }

  /** Runs Herald's CLI against the running cluster. */
  private int herald(StringWriter out, String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addAll(1, List.of("--kubeconfig", lab.controlPlane().kubeconfig().toString()));
    var command =
        HeraldCommand.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out));
    int status = command.execute(line.toArray(String[]::new));
    System.out.print(out);
    return status;
  }
}
