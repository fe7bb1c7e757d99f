package io.herald.allocator.observation;

import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.snapshot.ClusterSnapshot;
import io.herald.actors.snapshot.Endpoints;
import io.herald.actors.snapshot.Service;
import io.herald.actors.snapshot.ServiceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Which nodes get the traffic of Services with {@code externalTrafficPolicy: Local}. Until a node's
 * kube-proxy knows about a new pod, which can take a second or more, the node drops that traffic.
 * So a node counts only once its kube-proxy is ready. Not thread-safe.
 */
public final class LocalTraffic {

  /** A node whose kube-proxy has not answered by then has none, or a firewall in front of it. */
  static final Duration PROXY_TIMEOUT = Duration.ofSeconds(3);

  /** A question to a node's kube-proxy, at the Service's {@code healthCheckNodePort}. */
  public record Question(ServiceKey service, String node, String host, int port) {}

  private final Map<ServiceKey, Set<String>> served = new HashMap<>();
  private final Map<Question, Long> open = new HashMap<>();
  private boolean begun;

  /**
   * Looks at the cluster and returns new questions. Pods that were ready in the first snapshot have
   * been so for long.
   */
  public List<Question> see(ClusterSnapshot now, Map<String, SpeakerReport> speakers, long nanos) {
    Set<ServiceKey> local = new HashSet<>();
    List<Question> questions = new ArrayList<>();
    for (Service service : now.services().values()) {
      if (service.localTrafficOnly() && service.healthCheckNodePort() != 0) {
        Set<String> nodes = now.endpointsOf(service.key()).readyNodes();
        local.add(service.key());
        Set<String> known = served.computeIfAbsent(service.key(), key -> new HashSet<>());
        if (!begun) {
          known.addAll(nodes);
        }
        for (String node : nodes) {
          SpeakerReport speaker = speakers.get(node);
          if (speaker != null && !known.contains(node)) {
            questions.add(
                new Question(
                    service.key(), node, speaker.lane().host(), service.healthCheckNodePort()));
          }
        }
      }
    }
    begun = true;
    served.keySet().retainAll(local);
    // Who has served goes on with the next pod while the last one ends.
    served.forEach((service, nodes) -> nodes.retainAll(now.endpointsOf(service).servingNodes()));
    open.keySet().retainAll(questions);
    return questions.stream().filter(each -> open.putIfAbsent(each, nanos) == null).toList();
  }

  /** Handles an answer; returns false if the question has to be asked again. */
  public boolean answered(Question question, boolean serves, long nanos) {
    Long since = open.get(question);
    if (since == null) {
      return true;
    }
    if (!serves && nanos - since < PROXY_TIMEOUT.toNanos()) {
      return false;
    }
    settle(question);
    if (!serves) {
      // What was asked no later has waited as long, though its next answer comes in a moment: an
      // address would leave a node for that moment.
      List.copyOf(open.entrySet()).stream()
          .filter(other -> other.getKey().service().equals(question.service()))
          .filter(other -> other.getValue() - since <= 0)
          .forEach(other -> settle(other.getKey()));
    }
    return true;
  }

  private void settle(Question question) {
    open.remove(question);
    served.computeIfAbsent(question.service(), key -> new HashSet<>()).add(question.node());
  }

  /** The cluster without the nodes that do not serve a Service yet, as long as others do. */
  public ClusterSnapshot arriving(ClusterSnapshot now) {
    if (open.isEmpty()) {
      return now;
    }
    Map<ServiceKey, Endpoints> endpoints = new HashMap<>(now.endpoints());
    for (Question question : open.keySet()) {
      endpoints.computeIfPresent(
          question.service(), (service, all) -> without(question.node(), all));
    }
    endpoints.replaceAll(
        (service, left) -> left.servingNodes().isEmpty() ? now.endpointsOf(service) : left);
    return now.withEndpoints(endpoints);
  }

  private static Endpoints without(String node, Endpoints all) {
    SortedSet<String> serving = new TreeSet<>(all.servingNodes());
    SortedSet<String> ready = new TreeSet<>(all.readyNodes());
    serving.remove(node);
    ready.remove(node);
    Map<String, Integer> counts = new HashMap<>(all.podCounts());
    counts.put(node, 0);
    return new Endpoints(all.anyServing(), serving, ready, counts);
  }
}
