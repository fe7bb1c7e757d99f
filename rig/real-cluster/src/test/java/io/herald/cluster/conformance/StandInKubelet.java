package io.herald.cluster.conformance;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.ClusterApi;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Pages;
import io.herald.lab.network.PodAddresses;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Simulates a guest's kubelet for as long as the guest has power. It reports to the API server that
 * the node is alive, and that the pods scheduled to it are running. It starts nothing. A
 * host-network pod is treated as the guest's speaker, and any other pod as its web pod.
 */
final class StandInKubelet implements AutoCloseable {
  private static final String LEASES =
      "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
  private static final Duration PROBE_LIMIT = Duration.ofSeconds(5);
  private static final DateTimeFormatter MICROSECONDS =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private final ClusterApi api;
  private final Guest guest;
  private final Host prober;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  private StandInKubelet(ClusterApi api, Guest guest, Host prober) {
    this.api = api;
    this.guest = guest;
    this.prober = prober;
  }

  /**
   * Registers the node and starts reporting.
   *
   * @param prober the host that probes the speaker's readiness
   */
  static StandInKubelet start(ClusterApi api, Guest guest, Host prober) {
    var kubelet = new StandInKubelet(api, guest, prober);
    kubelet.register();
    var unused = kubelet.timer.scheduleWithFixedDelay(kubelet::report, 0, 2, TimeUnit.SECONDS);
    return kubelet;
  }

  private void register() {
    var own = guest.host().addresses();
    api.create(
        "/api/v1/nodes",
        Json.read(
            """
            metadata:
              name: %1$s
              labels: {kubernetes.io/hostname: %1$s, kubernetes.io/os: linux, kubernetes.io/arch: amd64}
            status:
              addresses: [{type: InternalIP, address: "%2$s"}, {type: InternalIP, address: "%3$s"}]
              capacity: {cpu: "1", memory: 1Gi, pods: "2"}
              conditions: [{type: Ready, status: "True"}]
            """
                .formatted(guest.name(), own.ipv4(), own.ipv6())));
    var lease = Json.object();
    lease.putObject("metadata").put("name", guest.name());
    lease.putObject("spec").put("holderIdentity", guest.name()).put("leaseDurationSeconds", 40);
    api.create(LEASES, lease);
  }

  private void report() {
    if (!guest.host().powered()) {
      return;
    }
    try {
      var renewal = Json.object();
      renewal.putObject("spec").put("renewTime", MICROSECONDS.format(Instant.now()));
      api.patch(LEASES + "/" + guest.name(), renewal);
      api.list("/api/v1/pods").stream()
          .filter(pod -> Json.text(pod, "spec", "nodeName").equals(guest.name()))
          .filter(pod -> !isReady(pod))
          .forEach(this::reportPod);
    } catch (LabException e) {
      // An exception would cancel the timer, and the next report replaces this one.
      System.err.println("the kubelet of " + guest + ": " + e.getMessage());
    }
  }

  private static boolean isReady(ObjectNode pod) {
    for (var condition : Json.at(pod, "status", "conditions")) {
      if (Json.text(condition, "type").equals("Ready")) {
        return Json.text(condition, "status").equals("True");
      }
    }
    return false;
  }

  private void reportPod(ObjectNode pod) {
    var own = guest.host().addresses();
    boolean speaker = Json.at(pod, "spec", "hostNetwork").asBoolean();
    var addresses = speaker ? new PodAddresses(own.ipv4(), own.ipv6()) : guest.webPod();
    var probe = "http://" + own.ipv4() + ":8558/ready";
    boolean ready = !speaker || !Pages.get(prober.namespace(), probe, PROBE_LIMIT).isBlank();
    var status =
        """
        status:
          phase: Running
          hostIP: "%1$s"
          podIP: "%2$s"
          podIPs: [{ip: "%2$s"}, {ip: "%3$s"}]
          conditions: [{type: ContainersReady, status: "%4$s"}, {type: Ready, status: "%4$s"}]
        """
            .formatted(own.ipv4(), addresses.ipv4(), addresses.ipv6(), ready ? "True" : "False");
    var path =
        "/api/v1/namespaces/%s/pods/%s/status"
            .formatted(Json.text(pod, "metadata", "namespace"), Json.text(pod, "metadata", "name"));
    // The power may have failed during the probe.
    if (guest.host().powered()) {
      api.patch(path, Json.read(status));
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
