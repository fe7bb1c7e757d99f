package io.herald.lab.bench.latency;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.store.Change;
import io.herald.lab.bench.SpeakerLog;
import io.herald.lab.bench.Workload;
import io.herald.lab.bench.latency.Timeline.Moment;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Sleep;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Creates Services one after the other and records the time of each step. The client asks for the
 * address every 2 ms, beginning before it is allocated, so it sees the first possible answer. Not
 * thread-safe.
 */
final class LatencyBench {
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(30);
  private static final double QUESTION_INTERVAL_MILLIS = 2;

  /**
   * The pause before the next Service, which lets kubectl exit and the events and kube-proxy's
   * update complete.
   */
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final Lab lab;
  private final Workload workload;
  private final Map<String, Long> stored = new ConcurrentHashMap<>();
  private final Map<String, Long> statuses = new ConcurrentHashMap<>();

  LatencyBench(Lab lab, Workload workload) {
    this.lab = lab;
    this.workload = workload;
    lab.api().watch("v1", "Service", this::seen);
  }

  /** Runs inside the API server's write. */
  private void seen(Change change) {
    long now = System.nanoTime();
    var name = Json.text(change.object(), "metadata", "name");
    if (change.type() == Change.Type.ADDED) {
      stored.put(name, now);
    }
    if (!address(change.object()).isEmpty()) {
      statuses.putIfAbsent(name, now);
    }
  }

  /**
   * Creates one Service and waits until a node answers for its address.
   *
   * @param expected the address it will get, which is the next one in the pool
   */
  Timeline measure(String name, String expected) {
    var manifest = workload.manifest(name);
    long since = System.nanoTime();
    try (var questions =
        lab.client().start(ProbeSpec.neighbor(expected).every(QUESTION_INTERVAL_MILLIS))) {
      long apply = System.nanoTime();
      lab.kubectl("apply", "-f", manifest.toString()).orThrow("kubectl apply");
      long answered =
          Lab.poll("an answer for " + expected, WAIT_TIMEOUT, () -> firstAnswer(expected, since));
      return timeline(name, expected, apply, answered);
    } finally {
      Sleep.during(PAUSE);
    }
  }

  private Optional<Long> firstAnswer(String address, long since) {
    var stretches = lab.client().answers(address, since).stretches();
    return stretches.isEmpty() ? Optional.empty() : Optional.of(stretches.get(0).from());
  }

  private Timeline timeline(String name, String address, long apply, long answered) {
    return Lab.poll(
        "the log lines about " + address,
        WAIT_TIMEOUT,
        () -> {
          var log = SpeakerLog.read(workload.speakerLogs());
          var at = new EnumMap<Moment, Long>(Moment.class);
          at.put(Moment.APPLY, apply);
          at.put(Moment.STORED, known(stored, name));
          at.put(Moment.STATUS, known(statuses, name));
          log.first("placed", address, apply).ifPresent(t -> at.put(Moment.PLACED, t));
          log.first("probing", address, apply).ifPresent(t -> at.put(Moment.PROBING, t));
          log.first("announcing", address, apply).ifPresent(t -> at.put(Moment.ANNOUNCING, t));
          at.put(Moment.ANSWERED, answered);
          boolean complete = at.size() == Moment.values().length;
          return complete ? Optional.of(new Timeline(name, address, at)) : Optional.empty();
        });
  }

  private static long known(Map<String, Long> moments, String service) {
    var at = moments.get(service);
    if (at == null) {
      throw new LabException("Service " + service + " is announced, but the API knows no address");
    }
    return at;
  }

  private static String address(JsonNode service) {
    return Json.text(Json.at(service, "status", "loadBalancer", "ingress").path(0), "ip");
  }
}
