package io.herald.commands.client;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.herald.allocator.explain.AddressList;
import io.herald.allocator.explain.AddressesAnswer;
import io.herald.allocator.explain.DecisionPass;
import io.herald.allocator.explain.PlacementAnswer;
import io.herald.allocator.explain.ServiceAnswer;
import io.herald.allocator.explain.ServiceExplainer;
import io.herald.commands.access.AccessException;
import io.herald.commands.documents.LiveCluster;
import io.herald.commands.documents.SnapshotReader;
import io.herald.commands.preview.AllocatorDecisions;
import io.herald.commands.preview.PreviewSettings;
import io.herald.configuration.ConfigurationReader;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.state.StateDocument;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Asks the running allocator what it has decided about addresses and nodes, and why. If the
 * allocator does not answer, this class estimates the decisions by running the allocator's logic on
 * the cluster's objects.
 */
public final class AllocatorClient {

  /**
   * The time between requests while the allocator has not yet processed the version of a Service
   * that the command has read from the API server.
   */
  private static final Duration PAUSE = Duration.ofMillis(250);

  private static final int ATTEMPTS = 8;

  /**
   * The result of one request to the allocator.
   *
   * @param undecided whether the allocator has not seen the Service yet or has made no decision
   *     yet, so that another attempt may succeed
   */
  private record Reply<R>(Optional<R> answer, boolean undecided) {}

  private final SpeakerClient client;
  private final Speakers speakers;
  private final Kubeconfig kubeconfig;
  private final String namespace;
  private final Consumer<String> note;

  AllocatorClient(
      SpeakerClient client,
      Speakers speakers,
      Kubeconfig kubeconfig,
      String namespace,
      Consumer<String> note) {
    this.client = client;
    this.speakers = speakers;
    this.kubeconfig = kubeconfig;
    this.namespace = namespace;
    this.note = note;
  }

  /**
   * Returns the allocator's decision for a Service. If the allocator has not processed the
   * Service's current version yet, this asks up to {@code AllocatorClient.ATTEMPTS} times, and then
   * returns the older decision or an estimate.
   *
   * @param isCurrent tests whether a {@code resourceVersion} of the Service is recent enough
   */
  public ServiceAnswer service(ServiceKey key, Predicate<String> isCurrent) throws IOException {
    String query = "namespace=" + key.namespace() + "&service=" + key.name();
    Reply<ServiceAnswer> reply = ask(query, ServiceAnswer.class);
    for (int i = 1; i < ATTEMPTS && isBehind(reply, isCurrent); i++) {
      LockSupport.parkNanos(PAUSE.toNanos());
      reply = ask(query, ServiceAnswer.class);
    }
    Optional<ServiceAnswer> answer = reply.answer();
    return answer.isPresent()
        ? answer.get()
        : ServiceExplainer.explain(estimate(), key)
            .orElseThrow(() -> new IOException("there is no Service " + key));
  }

  /**
   * Returns which node would announce each layer 2 address if the node {@code without} were
   * drained. An empty name gives the current placement. The result is an estimate if the allocator
   * does not answer.
   */
  public SortedMap<IpAddress, PlacementAnswer.Situation> placement(String without)
      throws IOException {
    Optional<PlacementAnswer> answer = reportedPlacement(without);
    return (answer.isPresent() ? answer.get() : PlacementAnswer.of(estimate(), without))
        .byAddress();
  }

  /**
   * Asks the allocator which node would announce each address if the node {@code without} were
   * drained. Unlike {@link #placement}, it returns empty instead of an estimate if there is no
   * answer.
   */
  public Optional<PlacementAnswer> reportedPlacement(String without) {
    return ask("without=" + without, PlacementAnswer.class).answer();
  }

  /** Returns all addresses and free ranges, or empty if the allocator does not list them. */
  public Optional<AddressesAnswer> reportedAddresses() {
    return ask("addresses=all", AddressesAnswer.class).answer().filter(AddressesAnswer::complete);
  }

  /** Returns the addresses and free ranges that follow from the cluster's objects. */
  public AddressesAnswer estimatedAddresses() throws IOException {
    note.accept(
        "the addresses are estimated, and a free one may be remembered, because the allocator has decided nothing yet, cannot be reached, or is too old to list them");
    return new AddressList(simulate()).answer(address -> List.of());
  }

  private static boolean isBehind(Reply<ServiceAnswer> reply, Predicate<String> isCurrent) {
    return reply.undecided()
        || reply.answer().filter(answer -> !isCurrent.test(answer.version())).isPresent();
  }

  private <R extends Record> Reply<R> ask(String query, Class<R> type) {
    Optional<SpeakerView> allocator = speakers.allocator();
    if (allocator.isEmpty()) {
      return new Reply<>(Optional.empty(), false);
    }
    try {
      JsonObject answer = client.decision(allocator.get().pod(), query);
      return new Reply<>(
          Json.has(answer, "decision")
              ? Optional.of(Records.read(Json.child(answer, "decision"), type))
              : Optional.empty(),
          false);
    } catch (AccessException e) {
      // A 404 means that the allocator has no decision yet.
      return new Reply<>(Optional.empty(), e.isNotFound());
    } catch (JsonParseException | IllegalArgumentException e) {
      return new Reply<>(Optional.empty(), false);
    }
  }

  private DecisionPass estimate() throws IOException {
    note.accept(
        "the allocator's decisions are estimated, because it has made none yet or cannot be reached");
    return simulate();
  }

  private DecisionPass simulate() throws IOException {
    StateDocument.SpeakerInfo own = speakers.settings();
    String configMap = own.configMap().isEmpty() ? ConfigurationReader.CONFIG_MAP : own.configMap();
    return new AllocatorDecisions(
            new AllocatorDecisions.Facts(
                new SnapshotReader(namespace, configMap)
                    .read(LiveCluster.read(kubeconfig, namespace, configMap).documents())
                    .snapshot(),
                speakers.reports(),
                speakers.plan(),
                speakers.quarantined(),
                Optional.of(speakers.routers()),
                new PreviewSettings(
                    Optional.of(own.loadBalancerClass()).filter(text -> !text.isEmpty()),
                    own.ignoreExcludeLabel(),
                    own.honourExcludeLabelStrictly())))
        .pass();
  }
}
