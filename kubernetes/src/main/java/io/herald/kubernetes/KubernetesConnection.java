package io.herald.kubernetes;

import io.herald.configuration.ActiveConfiguration;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.Fence;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.kubernetes.client.Timeouts;
import io.herald.kubernetes.lease.KubernetesLease;
import io.herald.kubernetes.secrets.ExtrasReader;
import io.herald.kubernetes.secrets.PasswordReader;
import io.herald.kubernetes.watch.AnnouncementEvents;
import io.herald.kubernetes.watch.ClusterWatch;
import io.herald.kubernetes.writers.AddressBookStore;
import io.herald.kubernetes.writers.ConfigurationStateWriter;
import io.herald.kubernetes.writers.EventWriter;
import io.herald.kubernetes.writers.ReportWriter;
import io.herald.kubernetes.writers.StatusWriter;
import io.herald.model.api.AddressBook;
import io.herald.model.api.AllocatorLease;
import io.herald.model.api.ClusterListener;
import io.herald.model.api.ConfigurationReport;
import io.herald.model.api.Event;
import io.herald.model.api.ExtrasAnswer;
import io.herald.model.api.KubernetesApi;
import io.herald.model.api.PasswordAnswer;
import io.herald.model.api.StatusReport;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.api.WriteProblem;
import io.herald.model.meta.ObjectRef;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.snapshot.ServiceKey;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The allocator's connection to the Kubernetes API. It combines the watches, the writers of
 * statuses and events, and the Lease. Thread-safe.
 *
 * <p>Once this process contends for the Lease, it writes a status only while it holds the Lease.
 * When the Lease is lost, queued writes fail and writes in flight are aborted.
 */
public final class KubernetesConnection implements KubernetesApi {

  private static final Logger log = LoggerFactory.getLogger(KubernetesConnection.class);

  /**
   * The value of the Lease's annotation {@code herald.io/configuration-source} that tells the next
   * allocator that the configuration came from custom resources, not from the ConfigMap.
   */
  private static final String FROM_RESOURCES = "custom-resources";

  private static final String FROM_CONFIG_MAP = "config-map";

  private final KubernetesSettings settings;
  private final ApiConnection connection;
  private final KubernetesLease lease;
  private final StatusWriter statuses;
  private final EventWriter events;
  private final ConfigurationStateWriter states;
  private final ReportWriter reports;
  private final AddressBookStore addressBook;
  private final PasswordReader passwords;
  private final ExtrasReader extras;
  private final Set<ClusterWatch> watches = ConcurrentHashMap.newKeySet();

  private KubernetesConnection(KubernetesSettings settings, ApiConnection connection) {
    this.settings = settings;
    this.connection = connection;
    this.lease = new KubernetesLease(connection, settings);
    Fence fence = () -> lease.isContending() ? lease.remainingTime() : Fence.UNLIMITED;
    this.statuses = new StatusWriter(connection, fence);
    this.states =
        new ConfigurationStateWriter(
            connection, settings.namespace(), settings.lease().identity(), fence);
    this.events = new EventWriter(connection);
    this.reports = new ReportWriter(connection, settings, fence);
    this.addressBook = new AddressBookStore(connection, settings.namespace(), fence);
    this.passwords = new PasswordReader(connection, settings.namespace());
    this.extras = new ExtrasReader(connection, settings.namespace());
  }

  /**
   * Prepares a connection. The server does not have to be reachable yet.
   *
   * @throws IOException if the credentials cannot be found or read
   */
  public static KubernetesConnection open(KubernetesSettings settings) throws IOException {
    return new KubernetesConnection(settings, ApiConnection.open(settings.kubeconfig()));
  }

  /**
   * Publishes one Kubernetes event over a temporary connection, and waits up to {@code
   * Timeouts.REQUEST} for the write. A failure is only logged.
   */
  public static void publish(KubernetesSettings settings, Event event) {
    try (ApiConnection connection = ApiConnection.open(settings.kubeconfig())) {
      EventWriter.publish(connection, event, Timeouts.REQUEST);
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("event", event.reason())
          .addKeyValue("reason", e.getMessage())
          .log("could not publish an event");
    }
  }

  @Override
  public AllocatorLease lease() {
    return lease;
  }

  /** Returns why writes to the API server are slow or refused, or empty if they work normally. */
  public Optional<WriteProblem> writeProblem() {
    return connection.writeHealth().problem();
  }

  @Override
  public boolean distrustsServer() {
    return connection.reachability().isUntrusted();
  }

  @Override
  public List<Problem> accessProblems() {
    if (connection.lastResponse().wasUnauthorized()) {
      return List.of(
          Problem.error(
              ProblemCode.TOKEN_REJECTED,
              Problem.CLUSTER,
              "the API server rejects the tokens of the speakers' pods, as it does after their ServiceAccount was deleted or replaced",
              Fix.text("check that the ServiceAccount exists, and ")
                  .then(Fix.restart(settings.namespace(), "speaker"))));
    }
    String kinds =
        Stream.concat(
                watches.stream().flatMap(ClusterWatch::forbiddenKinds),
                Stream.of("the Lease").filter(unused -> lease.isForbidden()))
            .sorted()
            .collect(Collectors.joining(", "));
    List<Problem> problems = new ArrayList<>();
    if (!kinds.isEmpty()) {
      problems.add(
          Problem.error(
              ProblemCode.PERMISSION_MISSING,
              Problem.CLUSTER,
              "the speakers have no permission to read " + kinds,
              Fix.REINSTALL.then(
                  Fix.edit(
                      ", or bind the ClusterRole and the Role herald-speaker to its service account in "
                          + settings.namespace()))));
    }
    watches.stream()
        .flatMap(watch -> watch.lastingFailures(System.nanoTime()))
        .forEach(
            reason ->
                problems.add(
                    Problem.error(
                        ProblemCode.READS_FAILING,
                        Problem.CLUSTER,
                        reason,
                        "check the load and the log of the API server")));
    if (addressBook.isForbidden()) {
      problems.add(
          Problem.warning(
              ProblemCode.PERMISSION_MISSING,
              Problem.CLUSTER,
              "the speakers may not use the Secret herald-addresses, so a new allocator forgets former addresses and moves",
              Fix.REINSTALL.then(
                  Fix.edit(
                      ", or allow get and update on that Secret in the Role herald-speaker"))));
    }
    writeProblem().ifPresent(found -> problems.add(found.on(settings.lease().identity())));
    return problems;
  }

  public Duration timeSinceLastResponse() {
    return connection.reachability().timeSinceLastResponse();
  }

  @Override
  public String problem() {

    return Stream.concat(Stream.of(lease.problem()), watches.stream().map(ClusterWatch::problem))
        .filter(problem -> !problem.isEmpty())
        .collect(Collectors.joining("; "));
  }

  @Override
  public Watch watch(ClusterListener listener) {
    ObjectRef configMap =
        new ObjectRef("v1", "ConfigMap", settings.namespace(), settings.configMap(), "");
    ActiveConfiguration configuration =
        new ActiveConfiguration(
            configMap,
            System::nanoTime,
            lease.previousConfigurationSource().equals(FROM_RESOURCES),
            () -> !states.anyStateExists(),
            resources -> lease.setConfigurationSource(resources ? FROM_RESOURCES : FROM_CONFIG_MAP),
            listener.memory());
    ClusterWatch started = new ClusterWatch(connection, settings, configuration, listener);
    watches.add(started);
    if (lease.term() > 0) {
      states.recordAllocatorNode();
    }
    started.start();
    return () -> stop(started);
  }

  private void stop(ClusterWatch started) {
    started.close();
    watches.remove(started);
  }

  @Override
  public CompletionStage<StatusResult> writeStatus(StatusUpdate update) {
    return statuses.write(update);
  }

  @Override
  public void reportConfiguration(ConfigurationReport report) {
    states.report(report);
  }

  @Override
  public void report(StatusReport report) {
    reports.report(report);
  }

  @Override
  public CompletionStage<PasswordAnswer> readPassword(String secret) {
    return passwords.read(secret);
  }

  @Override
  public CompletionStage<Map<ServiceKey, String>> readLastAnnouncers(Set<ServiceKey> services) {
    return AnnouncementEvents.read(connection, services);
  }

  @Override
  public CompletionStage<Optional<AddressBook>> readAddressBook() {
    return addressBook.read();
  }

  @Override
  public void store(AddressBook book) {
    addressBook.store(book);
  }

  @Override
  public CompletionStage<ExtrasAnswer> readExtras() {
    return extras.read();
  }

  @Override
  public void publish(Event event) {
    events.publish(event);
  }

  @Override
  public synchronized void close() {
    watches.forEach(this::stop);
    // Stop the writers before giving up the Lease, so that no write is in flight when the next
    // allocator starts. If a status write had to be interrupted, the server may still apply it, so
    // the Lease is left to expire instead of being released.
    statuses.close();
    states.close();
    reports.close();
    addressBook.close();
    if (statuses.hasInterruptedWrite()) {
      lease.abandon();
    } else {
      lease.close();
    }
    events.close();
    connection.close();
  }
}
