package io.herald.commands;

import io.herald.allocator.explain.ServiceAnswer;
import io.herald.allocator.explain.ServiceExplainer;
import io.herald.commands.documents.DocumentException;
import io.herald.commands.documents.DocumentReader;
import io.herald.commands.documents.Documents;
import io.herald.commands.documents.SnapshotReader;
import io.herald.commands.explain.Diagnosis;
import io.herald.commands.preview.AllocatorDecisions;
import io.herald.commands.preview.PreviewSettings;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.state.StateDocument;
import io.herald.view.SpeakerPod;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A cluster of the nodes n1 and n2, made of objects as users write them and the state that speakers
 * report.
 */
public final class Scene {

  public static final String NAMESPACE = "herald-system";

  public static final String POOL =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: lan, namespace: herald-system}
      spec: {addresses: [192.168.1.210/32]}
      """;

  public static final String ADVERTISEMENT =
      """
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: lan, namespace: herald-system}
      """;

  public static final String WEB =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: web, namespace: default, annotations: {}}
      spec: {type: LoadBalancer, clusterIP: 10.96.0.1, ports: [{port: 80}]}
      status: {loadBalancer: {ingress: [{ip: 192.168.1.210}]}}
      """;
  public static final String ENDPOINTS =
      """
      apiVersion: discovery.k8s.io/v1
      kind: EndpointSlice
      metadata: {name: web-1, namespace: default, labels: {kubernetes.io/service-name: web}}
      addressType: IPv4
      endpoints: [{addresses: [10.244.1.2], nodeName: n1, conditions: {ready: true}}]
      """;
  private static final String NODE =
      """
      apiVersion: v1
      kind: Node
      metadata: {name: %s, labels: {%s}}
      """;

  private final List<String> objects = new ArrayList<>();
  private final List<SpeakerView> speakers = new ArrayList<>();
  private String labels = "x: y";
  private PreviewSettings settings = new PreviewSettings(Optional.empty(), false, false);

  public Scene with(String... documents) {
    objects.addAll(List.of(documents));
    return this;
  }

  /** Gives every node this label. */
  public Scene labelled(String label) {
    labels = label;
    return this;
  }

  public Scene honouringExclusionStrictly() {
    settings = new PreviewSettings(Optional.empty(), false, true);
    return this;
  }

  /** Adds a speaker on a node, with additional fields in its state. */
  public Scene speaker(String node, String state) {
    speakers.add(view(node, state));
    return this;
  }

  /** A speaker that answers, but has not joined the cluster and therefore has no report. */
  public Scene nonMember(String node) {
    speakers.add(answered(pod(node, ""), "{\"speakers\": []}"));
    return this;
  }

  public static SpeakerView view(String node, String state) {
    String host = "192.168.1." + node.substring(1);
    String own =
        """
        {"speakers": [{"node": "%1$s", "lane": "%2$s:7946#1", "leaving": false, "interfaces": [
          {"name": "eth0", "mac": "02:00:00:00:00:0%3$s", "carrier": true, "arp": true,
           "subnets": ["%2$s/24"]}]}]%4$s}
        """
            .formatted(node, host, node.substring(1), state.isEmpty() ? "" : ", " + state);
    return answered(pod(node, ""), own);
  }

  /** Returns a speaker that has responded with this JSON text as its {@code /state}. */
  public static SpeakerView answered(SpeakerPod pod, String state) {
    return SpeakerView.answered(pod, StateDocument.read(Json.parse(state)));
  }

  public static SpeakerPod pod(String node, String finding) {
    return new SpeakerPod(
        NAMESPACE, "speaker-" + node, node, 8558, true, finding, "herald:1.0", false);
  }

  /** Adds one speaker that allocates and one that does not. */
  public Scene speakers() {
    return speaker("n1", "\"allocator\": {\"holding\": true, \"apiReachable\": true}")
        .speaker("n2", "\"allocator\": {\"holding\": false}");
  }

  public Speakers asked() {
    return new Speakers(speakers);
  }

  public AllocatorDecisions cluster() {
    List<String> all = new ArrayList<>();
    all.add(NODE.formatted("n1", labels));
    all.add(NODE.formatted("n2", labels));
    all.addAll(objects);
    try {
      ClusterSnapshot snapshot =
          new SnapshotReader(NAMESPACE, "config")
              .read(
                  Documents.of(DocumentReader.read("scene", String.join("---\n", all))).asStored())
              .snapshot();
      Speakers asked = asked();
      return new AllocatorDecisions(
          new AllocatorDecisions.Facts(
              snapshot,
              asked.reports(),
              asked.plan(),
              asked.quarantined(),
              Optional.of(asked.routers()),
              settings));
    } catch (DocumentException e) {
      throw new IllegalArgumentException(e);
    }
  }

  public Diagnosis diagnosis() {
    AllocatorDecisions cluster = cluster();
    Service web =
        Optional.ofNullable(
                cluster.facts().snapshot().services().get(new ServiceKey("default", "web")))
            .orElseThrow();
    return Diagnosis.of(web, answer(), asked());
  }

  /** Returns the answer as it arrives over HTTP. */
  public ServiceAnswer answer() {
    ServiceAnswer answer =
        ServiceExplainer.explain(cluster().pass(), new ServiceKey("default", "web")).orElseThrow();
    return Records.read(Json.parse(Records.write(answer).toString()), ServiceAnswer.class);
  }
}
