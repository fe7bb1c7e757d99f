package io.herald.speaker.metrics;

import io.herald.model.api.AddressBook;
import io.herald.model.api.AllocatorLease;
import io.herald.model.api.ClusterListener;
import io.herald.model.api.ConfigurationMemory;
import io.herald.model.api.ConfigurationReport;
import io.herald.model.api.Event;
import io.herald.model.api.ExtrasAnswer;
import io.herald.model.api.KubernetesApi;
import io.herald.model.api.PasswordAnswer;
import io.herald.model.api.StatusReport;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.api.WriteProblem;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.problem.Problem;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Counts the allocator's traffic with the Kubernetes API, for metrics. The allocator opens a new
 * connection each time it starts, and the counts continue across these connections. Thread-safe.
 */
public final class ApiTraffic {
  private static final List<String> RESULTS = List.of("written", "conflict", "gone", "failed");

  private final LongAdder updates = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private final Map<String, LongAdder> writes = new TreeMap<>();
  private final Map<String, LongAdder> events = new TreeMap<>();
  private final AtomicReference<Optional<Observed>> openConnection =
      new AtomicReference<>(Optional.empty());

  public ApiTraffic() {
    RESULTS.forEach(result -> writes.put(result, new LongAdder()));
    for (Event.Type type : Event.Type.values()) {
      events.put(Metric.label(type), new LongAdder());
    }
  }

  /**
   * Returns a wrapper around a new API connection that counts its traffic. The gauges describe this
   * connection until it is closed.
   *
   * @param silence returns the time since the API server last responded
   * @param writeProblem returns why writes are slow or refused, if they are
   */
  public KubernetesApi observe(
      KubernetesApi api,
      Supplier<Duration> silence,
      Supplier<Optional<WriteProblem>> writeProblem) {
    Observed observed = new Observed(api, silence, writeProblem);
    openConnection.set(Optional.of(observed));
    return observed;
  }

  public void register(Registrar registrar) {
    registrar.value(Catalogue.UPDATES, updates::sum);
    registrar.value(Catalogue.UPDATE_ERRORS, errors::sum);
    registrar.perKey(Catalogue.STATUS_WRITES, () -> writes);
    registrar.perKey(Catalogue.EVENTS, () -> events);
    registrar.perItem(
        Catalogue.API_SILENCE,
        () -> openConnection.get().stream().toList(),
        observed -> observed.silence.get().toMillis() / 1000.0);
    register(registrar, Catalogue.WRITES_FAILING, WriteProblem.Kind.REFUSED);
    register(registrar, Catalogue.WRITES_SLOW, WriteProblem.Kind.SLOW);
  }

  private void register(Registrar registrar, Metric metric, WriteProblem.Kind kind) {
    registrar.perItem(
        metric,
        () -> openConnection.get().stream().toList(),
        observed -> writeProblem().filter(problem -> problem.kind() == kind).isPresent() ? 1 : 0);
  }

  /**
   * Returns why the API server delays or refuses the writes of this speaker's allocator, or empty
   * if it does neither.
   */
  public Optional<WriteProblem> writeProblem() {
    return openConnection.get().flatMap(observed -> observed.writeProblem.get());
  }

  public List<Problem> problems() {
    return openConnection.get().map(observed -> observed.api.accessProblems()).orElse(List.of());
  }

  private void count(StatusResult result) {
    String label = result.getClass().getSimpleName().toLowerCase(Locale.ROOT);
    Optional.ofNullable(writes.get(label)).ifPresent(LongAdder::increment);
    if (result instanceof StatusResult.Failed) {
      errors.increment();
    }
  }

  private final class Observed implements KubernetesApi {
    private final KubernetesApi api;
    private final Supplier<Duration> silence;
    private final Supplier<Optional<WriteProblem>> writeProblem;

    Observed(
        KubernetesApi api,
        Supplier<Duration> silence,
        Supplier<Optional<WriteProblem>> writeProblem) {
      this.writeProblem = writeProblem;
      this.api = api;
      this.silence = silence;
    }

    @Override
    public boolean distrustsServer() {
      return api.distrustsServer();
    }

    @Override
    public String problem() {
      return api.problem();
    }

    @Override
    public Watch watch(ClusterListener listener) {
      return api.watch(new Counting(listener));
    }

    @Override
    public CompletionStage<StatusResult> writeStatus(StatusUpdate update) {
      return api.writeStatus(update)
          .whenComplete(
              (result, failure) ->
                  count(result == null ? new StatusResult.Failed("no result") : result));
    }

    @Override
    public void reportConfiguration(ConfigurationReport report) {
      api.reportConfiguration(report);
    }

    @Override
    public void report(StatusReport report) {
      api.report(report);
    }

    @Override
    public CompletionStage<PasswordAnswer> readPassword(String secret) {
      return api.readPassword(secret);
    }

    @Override
    public CompletionStage<Map<ServiceKey, String>> readLastAnnouncers(Set<ServiceKey> services) {
      return api.readLastAnnouncers(services);
    }

    @Override
    public CompletionStage<Optional<AddressBook>> readAddressBook() {
      return api.readAddressBook();
    }

    @Override
    public void store(AddressBook book) {
      api.store(book);
    }

    @Override
    public CompletionStage<ExtrasAnswer> readExtras() {
      return api.readExtras();
    }

    @Override
    public void publish(Event event) {
      Optional.ofNullable(events.get(Metric.label(event.type()))).ifPresent(LongAdder::increment);
      api.publish(event);
    }

    @Override
    public AllocatorLease lease() {
      return api.lease();
    }

    @Override
    public void close() {
      api.close();
      openConnection.updateAndGet(current -> current.filter(observed -> observed != this));
    }
  }

  private final class Counting implements ClusterListener {
    private final ClusterListener listener;
    private List<ConfigurationProblem> problems = List.of();

    Counting(ClusterListener listener) {
      this.listener = listener;
    }

    @Override
    public void onSnapshot(ClusterSnapshot snapshot) {
      updates.increment();
      List<ConfigurationProblem> found =
          snapshot.problems().stream().filter(ConfigurationProblem::isError).toList();
      if (!found.isEmpty() && !found.equals(problems)) {
        errors.increment();
      }
      problems = found;
      listener.onSnapshot(snapshot);
    }

    @Override
    public void onReachable(boolean reachable) {
      listener.onReachable(reachable);
    }

    @Override
    public ConfigurationMemory memory() {
      return listener.memory();
    }
  }
}
