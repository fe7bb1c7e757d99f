package io.herald.cluster.trouble;

import io.herald.cluster.onepod.OnePod;
import io.herald.lab.Lab;
import io.herald.lab.network.LabException;
import io.herald.lab.network.ProgramResult;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Acts as the cluster's owners, who create, change and delete pools, Services and their pods. Each
 * request is retried while the API server is unavailable.
 */
final class Owners {
  /** The Service that is spread over the nodes. No step changes or deletes it. */
  static final String SPREAD = "spread";

  private static final int FIRST_SERVICES = 12;

  /** Covers an API server outage and the recovery from it. */
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(3);

  /** Addresses from this one upward are in none of the initial pools. */
  private static final int FIRST_WISH = 240;

  private static final int WISHES = 10;

  private static final String POOLS =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: lan, namespace: herald-system}
      spec: {addresses: [192.168.1.200-192.168.1.229, "fd00:192:168:1::200-fd00:192:168:1::229"]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: lan, namespace: herald-system}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 3
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            terminationGracePeriodSeconds: 1
            tolerations:
            - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
            containers:
            - name: web
              image: nginx:1.28
              # Without a share it starves as soon as the machine is full.
              resources: {requests: {cpu: 100m}}
              ports: [{name: http, containerPort: 80}]
              readinessProbe:
                httpGet: {path: /, port: http}
                periodSeconds: 2
                timeoutSeconds: 5
      """;

  private final TroubledCluster cluster;
  private final Ledger ledger;
  private final Duration waitTimeout;
  private int made;

  Owners(TroubledCluster cluster, Ledger ledger) {
    this(cluster, ledger, WAIT_TIMEOUT);
  }

  /**
   * @param waitTimeout how long to wait for the API server, and for the reason of a problem to be
   *     reported
   */
  Owners(TroubledCluster cluster, Ledger ledger, Duration waitTimeout) {
    this.cluster = cluster;
    this.ledger = ledger;
    this.waitTimeout = waitTimeout;
  }

  /** Creates the objects that exist before the first fault. */
  void begin() {
    apply(POOLS);
    apply(
        Stream.generate(this::nextService)
            .limit(FIRST_SERVICES)
            .collect(Collectors.joining("---\n")));
    if (cluster.spreads()) {
      ledger.add(SPREAD);
      apply(
          service(
              SPREAD,
              "herald.io/spread: \"true\", herald.io/virtual-mac: \"true\"",
              "Local",
              "PreferDualStack"));
    }
    if (cluster.hasOnePod()) {
      OnePod.SERVICES.forEach(ledger::add);
      apply(OnePod.manifest(cluster.nodes()));
    }
  }

  /**
   * Every fourth Service is announced only from its pods' nodes, and every third also has an IPv6
   * address.
   */
  private String nextService() {
    int number = made++;
    String name = "s" + number;
    ledger.add(name);
    return service(
        name,
        "",
        number % 4 == 3 ? "Local" : "Cluster",
        number % 3 == 2 ? "PreferDualStack" : "SingleStack");
  }

  private static String service(String name, String annotations, String policy, String families) {
    return """
        apiVersion: v1
        kind: Service
        metadata: {name: %s, annotations: {%s}}
        spec:
          type: LoadBalancer
          externalTrafficPolicy: %s
          ipFamilyPolicy: %s
          selector: {app: web}
          ports: [{port: 80, targetPort: http}]
        """
        .formatted(name, annotations, policy, families);
  }

  /** Deletes two Services and creates two. */
  void replaceServices(Random chance) {
    for (int i = 0; i < 2; i++) {
      String name = anyService(chance);
      ledger.remove(name);
      kubectl("delete", "service", name, "--ignore-not-found", "--wait=false");
      apply(nextService());
    }
  }

  /**
   * Switches a Service to the other {@code externalTrafficPolicy}. Returns an action that changes
   * it back.
   */
  Runnable changePolicy(Random chance) {
    String name = anyService(chance);
    var policy = "jsonpath={.spec.externalTrafficPolicy}";
    String before = repeat("", "get", "service", name, "-o", policy).strip();
    setPolicy(name, before.equals("Local") ? "Cluster" : "Local");
    return () -> {
      // Another fault may have deleted the Service in the meantime.
      if (ledger.services().contains(name)) {
        setPolicy(name, before);
      }
    };
  }

  private void setPolicy(String service, String policy) {
    var patch = "{\"spec\": {\"externalTrafficPolicy\": \"" + policy + "\"}}";
    kubectl("patch", "service", service, "--type=merge", "-p", patch);
  }

  private String anyService(Random chance) {
    var names =
        ledger.services().stream()
            .filter(name -> !name.equals(SPREAD) && !OnePod.SERVICES.contains(name))
            .sorted()
            .toList();
    return names.get(chance.nextInt(names.size()));
  }

  void deletePods() {
    kubectl("delete", "pods", "-l", "app=web", "--wait=false");
    if (cluster.hasOnePod()) {
      kubectl("delete", "pods", "-l", "app=" + OnePod.APP, "--wait=false");
    }
  }

  /** Adds a pool that no Service needs. */
  void addPool() {
    apply(pool("spare", "192.168.1.230-192.168.1.239"));
  }

  void removePool() {
    kubectl("-n", "herald-system", "delete", "ipaddresspool", "spare", "--ignore-not-found");
  }

  private static String pool(String name, String addresses) {
    return """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: %s, namespace: herald-system}
        spec: {addresses: [%s], autoAssign: false}
        """
        .formatted(name, addresses);
  }

  /** Creates a Service that cannot get an address yet. */
  void wish(int step) {
    String name = wishing(step);
    ledger.remove(name);
    kubectl("delete", "service", name, "--ignore-not-found");
    kubectl("-n", "herald-system", "delete", "ipaddresspool", name, "--ignore-not-found");
    var address = "metallb.io/loadBalancerIPs: " + wished(step);
    apply(service(name, address, "Cluster", "SingleStack"));
  }

  /**
   * Waits until the Service reports why it has no address, and then adds the pool that it needs.
   */
  void fulfil(int step) {
    String name = wishing(step);
    try {
      Lab.poll(
          "the reason",
          waitTimeout,
          () -> Optional.of(reason(name)).filter(said -> said.contains(wished(step))));
    } catch (LabException e) {
      ledger.complain(name, "has no address, and its owner is not told why");
    }
    ledger.add(name);
    apply(pool(name, wished(step) + "/32"));
  }

  private String reason(String service) {
    var conditions = "jsonpath={.status.conditions[?(@.status==\"False\")].message}";
    return cluster.kubectl("", "get", "service", service, "-o", conditions).output();
  }

  /** Returns the name of the Service, and of the pool that it needs. */
  private static String wishing(int step) {
    return "wish" + step % WISHES;
  }

  private static String wished(int step) {
    return "192.168.1." + (FIRST_WISH + step % WISHES);
  }

  private void apply(String yaml) {
    repeat(yaml, "apply", "-f", "-");
  }

  /** Runs kubectl until it succeeds. */
  void kubectl(String... arguments) {
    repeat("", arguments);
  }

  private String repeat(String input, String... arguments) {
    var last = new ProgramResult[1];
    try {
      Lab.poll(
          "kubectl " + String.join(" ", arguments),
          waitTimeout,
          () -> {
            last[0] = cluster.kubectl(input, arguments);
            return Optional.of(last[0]).filter(ProgramResult::succeeded);
          });
      return last[0].output();
    } catch (LabException e) {
      throw new LabException(e.getMessage() + ": " + last[0].output(), e);
    }
  }
}
