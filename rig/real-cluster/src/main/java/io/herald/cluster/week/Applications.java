package io.herald.cluster.week;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.cluster.Templates;
import io.herald.cluster.spread.Workload;
import io.herald.cluster.week.Application.Traffic;
import io.herald.lab.ClusterApi;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Creates and changes {@link Application}s through the Kubernetes API. Different threads may change
 * different applications.
 */
public record Applications(ClusterApi api) {
  static final String PODS = "/api/v1/namespaces/default/pods";
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final String SERVICES = "/api/v1/namespaces/default/services";
  private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
  private static final String RESOURCES = "/io/herald/cluster/week/";
  private static final String SHARING_KEY = "metallb.io/allow-shared-ip";
  private static final String FIRST_TRACK = "blue";
  static final int PORT = 7;
  private static final int SECOND_PORT = 77;
  private static final int GUEST_PORT = 78;

  /** How long an intermediate state lasts, so that clients arrive during it. */
  static final Duration A_WHILE = Duration.ofSeconds(6);

  record Pod(String name, String node) {}

  /** How a Deployment replaces its pods, spelled as in its manifest. */
  public enum Strategy {
    RollingUpdate,
    Recreate
  }

  /**
   * Creates the Deployments and then their Services. The pods are ready first, so that Herald can
   * announce each new address from a node with a pod and need not move it.
   */
  public void create(Map<Application, Revision> applications) {
    applications.forEach(
        (each, revision) ->
            api.create(
                DEPLOYMENTS, deployment(each, FIRST_TRACK, revision, Strategy.RollingUpdate)));
    awaitSettled();
    for (var each : applications.keySet()) {
      api.create(SERVICES, service(each, each.name(), FIRST_TRACK, PORT));
    }
    applications.keySet().forEach(each -> awaitAddress(each.name()));
  }

  /** Starts an update. */
  public void update(Application application, Revision revision, Strategy strategy) {
    var track = track(application);
    api.patch(path(application, track), deployment(application, track, revision, strategy));
  }

  void scaleUpAndDown(Application application, int more) {
    var path = path(application, track(application));
    api.patch(path, Json.read("spec: {replicas: " + (application.replicas() + more) + "}"));
    awaitRollout(path);
    Sleep.during(A_WHILE);
    api.patch(path, Json.read("spec: {replicas: " + application.replicas() + "}"));
  }

  List<Pod> pods(Application application) {
    return api.list(PODS).stream()
        .filter(pod -> Json.text(pod, "metadata", "labels", "app").equals(application.name()))
        .filter(pod -> pod.at("/metadata/labels").has("revision"))
        .map(pod -> new Pod(Json.text(pod, "metadata", "name"), Json.text(pod, "spec", "nodeName")))
        .toList();
  }

  Pod anyPod(Application application, Random chance) {
    return WeekStep.any(pods(application), chance);
  }

  void deletePod(Pod pod) {
    api.delete(PODS + "/" + pod.name());
  }

  /**
   * Starts a second Deployment, points the Service at it, and deletes the first after an action.
   */
  void switchSelector(Application application, Revision revision, Runnable meanwhile) {
    // Services with policy Local can share an address only while their selectors are equal.
    api.delete(SERVICES + "/" + guest(application));
    var old = track(application);
    var next = old.equals(FIRST_TRACK) ? "green" : FIRST_TRACK;
    api.create(DEPLOYMENTS, deployment(application, next, revision, Strategy.RollingUpdate));
    awaitRollout(path(application, next));
    patchService(application.name(), "spec: {selector: {track: " + next + "}}");
    meanwhile.run();
    api.delete(path(application, old));
  }

  void runJob(Application application) {
    var values = Map.of("APP", application.name(), "TRACK", track(application));
    api.create(
        "/apis/batch/v1/namespaces/default/jobs",
        Json.read(Templates.read(RESOURCES + "job.yaml", values)));
  }

  /** Adds a second port, or removes it if an earlier step has added it. */
  void togglePort(Application application) {
    var ports = read(application.name()).withObject("/spec").withArray("ports");
    if (ports.size() > 1) {
      ports.remove(1);
    } else {
      ports.add(Json.read(port(application, SECOND_PORT)));
    }
    patchService(application.name(), "spec: {ports: " + Json.write(ports) + "}");
  }

  /**
   * Adds a second Service at the application's address. If an earlier step has added it, that
   * Service stops sharing and is deleted later.
   */
  void toggleSharing(Application application) {
    var guest = guest(application);
    var sharing =
        "metadata: {annotations: {" + SHARING_KEY + ": %s, metallb.io/loadBalancerIPs: %s}}";
    if (api.get(SERVICES + "/" + guest).isPresent()) {
      patchService(guest, sharing.formatted("null", "null"));
      Sleep.during(A_WHILE);
      api.delete(SERVICES + "/" + guest);
      annotate(application, SHARING_KEY, "null");
    } else {
      annotate(application, SHARING_KEY, application.name());
      var address = "'" + awaitAddress(application.name()) + "'";
      var service = service(application, guest, track(application), GUEST_PORT);
      Json.child(service, "metadata")
          .setAll(
              Json.child(Json.read(sharing.formatted(application.name(), address)), "metadata"));
      api.create(SERVICES, service);
      awaitAddress(guest);
    }
  }

  /** Gives an application a further Service with its own address, for the time of an action. */
  void withNewService(Application application, Consumer<ServicePort> action) {
    var name = application.name() + "-new";
    api.create(SERVICES, service(application, name, track(application), PORT));
    awaitAddress(name);
    ServicePort.of(read(name)).forEach(action);
    api.delete(SERVICES + "/" + name);
  }

  /** Sets the preferred node of the application's Service, and removes the annotation later. */
  void preferNode(Application application, String node) {
    annotate(application, "herald.io/preferred-node", node);
    Sleep.during(A_WHILE);
    annotate(application, "herald.io/preferred-node", "null");
  }

  /** Waits until a Service has an address, and returns it. */
  public String awaitAddress(String service) {
    return Lab.poll(
        "the address of " + service,
        TIMEOUT,
        () -> ServicePort.of(read(service)).stream().map(ServicePort::address).findFirst());
  }

  /** Returns the ports of all Services that have an address. */
  List<ServicePort> ports() {
    return api.list(SERVICES).stream().map(ServicePort::of).flatMap(Collection::stream).toList();
  }

  /** Waits until every Deployment has its pods, and no pod is terminating. */
  void awaitSettled() {
    await(
        "all applications to have their pods",
        () ->
            api.list(DEPLOYMENTS).stream().allMatch(Applications::isRolledOut)
                && api.list(PODS).stream()
                    .noneMatch(pod -> pod.path("metadata").has("deletionTimestamp")));
  }

  private void awaitRollout(String path) {
    await(path, () -> api.get(path).filter(Applications::isRolledOut).isPresent());
  }

  /**
   * Waits for a condition. It polls only once a second, because the API responses are large and no
   * caller needs the exact time of the change.
   */
  private static void await(String what, BooleanSupplier condition) {
    Lab.poll(
        what,
        TIMEOUT,
        () -> {
          Sleep.during(Duration.ofSeconds(1));
          return Optional.of(what).filter(any -> condition.getAsBoolean());
        });
  }

  private static boolean isRolledOut(JsonNode deployment) {
    var status = deployment.path("status");
    int wanted = deployment.at("/spec/replicas").asInt();
    return status.path("observedGeneration").equals(deployment.at("/metadata/generation"))
        && List.of("replicas", "updatedReplicas", "readyReplicas").stream()
            .allMatch(count -> status.path(count).asInt() == wanted);
  }

  private static ObjectNode deployment(
      Application application, String track, Revision revision, Strategy strategy) {
    var values =
        Map.of(
            "APP", application.name(),
            "TRACK", track,
            "REPLICAS", Integer.toString(application.replicas()),
            "STRATEGY", strategy.name(),
            "REVISION", UUID.randomUUID().toString(),
            "NODE", revision.node().map(node -> ", kubernetes.io/hostname: " + node).orElse(""),
            "STARTUP", Integer.toString(revision.startupSeconds()),
            "PRE_STOP", Integer.toString(revision.preStopSeconds()),
            "SERVER", Workload.server());
    return Json.read(Templates.read(RESOURCES + "deployment.yaml", values));
  }

  private static ObjectNode service(Application application, String name, String track, int port) {
    return Json.read(
        """
        apiVersion: v1
        kind: Service
        metadata: {name: %s}
        spec:
          type: LoadBalancer
          externalTrafficPolicy: %s
          sessionAffinity: %s
          ipFamilies: [%s]
          selector: {app: %s, track: %s}
          ports: [%s]
        """
            .formatted(
                name,
                application.policy(),
                application.traffic() == Traffic.AFFINITY ? "ClientIP" : "None",
                application.ipv6() ? "IPv6" : "IPv4",
                application.name(),
                track,
                port(application, port)));
  }

  private static String port(Application application, int number) {
    var target = application.traffic() == Traffic.UDP ? "udp, protocol: UDP" : "tcp";
    return "{name: port-%1$d, port: %1$d, targetPort: %2$s}".formatted(number, target);
  }

  private static String guest(Application application) {
    return application.name() + "-guest";
  }

  private static String path(Application application, String track) {
    return DEPLOYMENTS + "/" + application.name() + "-" + track;
  }

  private String track(Application application) {
    return Json.text(read(application.name()), "spec", "selector", "track");
  }

  private ObjectNode read(String service) {
    return api.get(SERVICES + "/" + service).orElseThrow();
  }

  private void annotate(Application application, String key, String value) {
    patchService(application.name(), "metadata: {annotations: {%s: %s}}".formatted(key, value));
  }

  private void patchService(String name, String yaml) {
    api.patch(SERVICES + "/" + name, Json.read(yaml));
  }
}
