package io.herald.speaker.http;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.TestedService;
import io.herald.model.state.ServiceTestAnswer;
import io.herald.model.state.ServiceTestAnswer.Obstacle;
import io.herald.runtime.threads.Threads;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Answers {@code /herald/test}, which tests one address of a Service for {@code explain}. A caller
 * names only the Service and the address, and the plan must have that pair. The ports come from the
 * API server, so a caller cannot aim the speaker at anything else. Thread-safe.
 */
public final class ServiceTests {

  /** The tests of a speaker that cannot send probes. */
  static final ServiceTests NONE =
      new ServiceTests(
          () -> Plan.EMPTY,
          key -> Optional.empty(),
          (service, address) -> skipped(Obstacle.UNAVAILABLE));

  private static final int MAX_REQUESTS = 8;
  private static final Executor READER = Threads.pool("herald-tests", 2, 2 * MAX_REQUESTS);

  private final Semaphore places = new Semaphore(MAX_REQUESTS);
  private final Supplier<Plan> plan;
  private final Function<ServiceKey, Optional<TestedService>> lookup;
  private final BiFunction<TestedService, IpAddress, CompletionStage<ServiceTestAnswer>> tester;

  /**
   * Creates the tests of a speaker that can send probes.
   *
   * @param lookup reads a Service from the API server, and may block
   * @param tester sends the probes, and must complete within a bounded time
   */
  public ServiceTests(
      Supplier<Plan> plan,
      Function<ServiceKey, Optional<TestedService>> lookup,
      BiFunction<TestedService, IpAddress, CompletionStage<ServiceTestAnswer>> tester) {
    this.plan = plan;
    this.lookup = lookup;
    this.tester = tester;
  }

  /** Runs the test for the parameters {@code namespace}, {@code service} and {@code address}. */
  CompletionStage<ServiceTestAnswer> run(Map<String, String> query) {
    var key =
        new ServiceKey(query.getOrDefault("namespace", ""), query.getOrDefault("service", ""));
    var planned =
        IpAddress.tryParse(query.getOrDefault("address", ""))
            .flatMap(plan.get()::assignment)
            .filter(assignment -> assignment.services().contains(key));
    if (planned.isEmpty()) {
      return skipped(Obstacle.UNAVAILABLE);
    }
    if (!places.tryAcquire()) {
      return skipped(Obstacle.BUSY);
    }
    return CompletableFuture.supplyAsync(() -> lookup.apply(key), READER)
        .thenCompose(
            found ->
                found
                    .map(service -> tester.apply(service, planned.get().address()))
                    .orElseGet(() -> skipped(Obstacle.UNREADABLE)))
        .exceptionally(failure -> ServiceTestAnswer.skipped(Obstacle.UNAVAILABLE))
        .whenComplete((answer, failure) -> places.release());
  }

  private static CompletionStage<ServiceTestAnswer> skipped(Obstacle obstacle) {
    return CompletableFuture.completedFuture(ServiceTestAnswer.skipped(obstacle));
  }
}
