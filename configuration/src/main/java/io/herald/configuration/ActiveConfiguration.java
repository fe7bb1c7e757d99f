package io.herald.configuration;

import io.herald.model.api.ConfigurationMemory;
import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the active configuration. An invalid object keeps its last valid version, as {@link
 * AcceptedChanges} decides. Custom resources take precedence over the ConfigMap. Not thread-safe.
 *
 * <p>A change that removes something is debounced, because {@code kubectl apply} of several files
 * arrives as several changes, and no Service may lose its address in between. A new pool without an
 * advertisement is debounced too, or thousands of Services would report that they are not
 * announced. So are warnings, which mostly concern an object that is about to be created. All other
 * changes apply at once.
 *
 * <p>Deleting a CRD deletes its objects, and reinstalling it does not restore them. That is not a
 * decision to remove the pools or advertisements, so the last ones stay active until an object of
 * that kind exists again.
 */
public final class ActiveConfiguration {

  private static final Logger log = LoggerFactory.getLogger(ActiveConfiguration.class);

  /** How long the sources must be unchanged before a removal is applied. */
  static final Duration DEBOUNCE = Duration.ofSeconds(1);

  /** The longest delay of a removal, even if the sources keep changing. */
  static final Duration MAX_DEBOUNCE = Duration.ofSeconds(5);

  private final ObjectRef expectedConfigMap;
  private final LongSupplier nanoTime;
  private final Consumer<Boolean> source;
  private final BooleanSupplier crdsRecreated;
  private final ConfigurationMemory memory;
  private @Nullable Boolean recordedSource;

  /** The objects from which {@link #active} was read. */
  private @Nullable ConfigurationInput inForce;

  /** The invalid pools of the latest input. */
  private Set<String> invalidPools = Set.of();

  /** The active pools that are invalid, because no valid version is known. */
  private Set<String> unusablePools = Set.of();

  /** The parts of the active pools from which new addresses may be chosen. */
  private List<AddressPool> allocatablePools = List.of();

  private Optional<Configuration> active = Optional.empty();
  private List<ConfigurationProblem> errors = List.of();
  private List<ConfigurationProblem> warnings = List.of();
  private boolean fromResources;
  private List<AddressPool> rejectedPools = List.of();
  private Predicate<String> allocates = pool -> true;

  private @Nullable Pending pending;
  private @Nullable PendingWarnings pendingWarnings;

  /**
   * Starts without an active configuration.
   *
   * @param expectedConfigMap the ConfigMap to name in the error if there is no configuration
   */
  public ActiveConfiguration(ObjectRef expectedConfigMap, LongSupplier nanoTime) {
    this(expectedConfigMap, nanoTime, false, () -> false, unused -> {}, ConfigurationMemory.NONE);
  }

  /**
   * Starts without an active configuration, with what the previous allocator recorded.
   *
   * @param fromResources whether custom resources were last active and their CRD existed, which
   *     means that they were deleted if there are none now
   * @param crdsRecreated whether they were deleted with their CRD while no allocator was watching;
   *     called only when the answer is needed
   * @param source receives {@code fromResources} for the next allocator when it changes
   */
  public ActiveConfiguration(
      ObjectRef expectedConfigMap,
      LongSupplier nanoTime,
      boolean fromResources,
      BooleanSupplier crdsRecreated,
      Consumer<Boolean> source,
      ConfigurationMemory memory) {
    this.memory = memory;
    this.expectedConfigMap = expectedConfigMap;
    this.nanoTime = nanoTime;
    this.fromResources = fromResources;
    this.crdsRecreated = crdsRecreated;
    this.source = source;
  }

  /** Returns whether the active or last known configuration came from custom resources. */
  public boolean isFromResources() {
    return fromResources;
  }

  Optional<Configuration> active() {
    return active;
  }

  /**
   * Returns the configuration in force, in which no Service loses its address to an invalid pool.
   */
  public Optional<Configuration> activeFor(Collection<Service> services) {
    Set<String> invalid =
        Stream.concat(invalidPools.stream(), unusablePools.stream()).collect(Collectors.toSet());
    return invalid.isEmpty()
        ? active
        : active.map(known -> HeldAddresses.keep(known, invalid, services));
  }

  /** Returns the problems of the latest input, errors first. */
  public List<ConfigurationProblem> problems() {
    return Stream.concat(errors.stream(), warnings.stream()).toList();
  }

  /** Returns what was read but is not active yet, for Services that need an address now. */
  public PendingConfiguration pending() {
    Pending next = pending;
    return next == null || active.isEmpty()
        ? new PendingConfiguration(
            active
                .map(all -> allocating(all, allocatablePools))
                .filter(configuration -> !configuration.pools().equals(active.get().pools())),
            false,
            rejectedPools)
        : new PendingConfiguration(
            Optional.of(allocating(next.configuration, next.allocatablePools)),
            true,
            rejectedPools);
  }

  /** Services keep their addresses from a deleted pool, but no other Service gets one. */
  private Configuration allocating(Configuration all, List<AddressPool> allocatable) {
    return new Configuration(
        allocatable.stream().filter(pool -> allocates.test(pool.name())).toList(),
        all.l2Advertisements(),
        all.bgp());
  }

  public void onInput(ConfigurationInput input) {
    if (active.isEmpty()
        && pending == null
        && fromEmptiedResources(input)
        && crdsRecreated.getAsBoolean()) {
      fromResources = false;
      recordSource(false);
    }
    boolean resources = ConfigurationReader.usesResources(input) || fromEmptiedResources(input);
    List<ConfigurationProblem> problems = new ArrayList<>();
    ConfigurationInput complete = withBlankKinds(input, problems);
    ParseResult reading = read(complete, resources);
    problems.addAll(reading.problems());
    recordPools(input, reading);
    if (fromResources && active.isPresent() && isBlankOfPools(input)) {
      recordSource(false);
    }
    long now = nanoTime.getAsLong();
    pending =
        reading.configuration().isPresent()
            ? pending(complete, reading, resources, now)
            : despiteErrors(complete, reading, resources, problems);
    onErrors(problems.stream().filter(ConfigurationProblem::isError).toList());
    pendingWarnings =
        pendingWarnings(problems.stream().filter(problem -> !problem.isError()).toList(), now);
    settle();
  }

  private ParseResult read(ConfigurationInput input, boolean resources) {
    return resources && !ConfigurationReader.usesResources(input)
        ? CustomResourceReader.read(input)
        : ConfigurationReader.read(input, expectedConfigMap);
  }

  private void recordPools(ConfigurationInput input, ParseResult reading) {
    invalidPools = reading.invalidNames("IPAddressPool");
    boolean whole = !reading.invalidNames("ConfigMap").isEmpty();
    rejectedPools =
        reading.read().pools().stream()
            .filter(pool -> whole || invalidPools.contains(pool.name()))
            .toList();
    Set<String> present =
        input.ofKind("IPAddressPool").stream()
            .map(pool -> pool.ref().name())
            .collect(Collectors.toSet());
    boolean valid = reading.configuration().isPresent();
    boolean hasConfigMap = input.configMap().isPresent();
    allocates = pool -> valid || present.contains(pool) || (!fromResources && hasConfigMap);
  }

  /**
   * Returns what takes effect of an invalid input, if anything, and adds warnings about the rest.
   */
  private @Nullable Pending despiteErrors(
      ConfigurationInput input,
      ParseResult reading,
      boolean resources,
      List<ConfigurationProblem> problems) {
    if (inForce == null && (resources || input.configMap().isPresent())) {
      memory.recall().ifPresent(json -> inherit(RememberedObjects.read(json, input)));
    }
    // A ConfigMap is valid as a whole or not at all, and custom resources replace it only as a
    // whole.
    if (!resources || (inForce != null && !fromResources)) {
      return null;
    }
    AcceptedChanges changes =
        new AcceptedChanges(input, reading, inForce == null ? input : inForce);
    problems.removeAll(reading.invalidating());
    problems.addAll(changes.problems());
    return pending(changes.objects(), read(changes.objects(), true), true, nanoTime.getAsLong());
  }

  /** Continues with the objects that were in force under the previous allocator. */
  private void inherit(ConfigurationInput objects) {
    boolean resources = objects.configMap().isEmpty();
    activate(pending(objects, read(objects, resources), resources, 0));
  }

  /**
   * Adds the objects that were deleted together with their CRD, and an error for each such kind.
   */
  private ConfigurationInput withBlankKinds(
      ConfigurationInput input, List<ConfigurationProblem> problems) {
    if (!fromResources || inForce == null || !ConfigurationReader.usesResources(input)) {
      return input;
    }
    List<ResourceSource> all = new ArrayList<>(input.resources());
    for (String kind : List.of("L2Advertisement", "BGPAdvertisement", "BGPPeer")) {
      if (input.isBlank(kind) && all.addAll(inForce.ofKind(kind))) {
        problems.add(crdDeleted(kind));
      }
    }
    return input.withResources(all);
  }

  private ConfigurationProblem crdDeleted(String kind) {
    return new ConfigurationProblem(
        expectedConfigMap,
        "",
        "every %s was deleted together with its CRD".formatted(kind),
        "install Herald's custom resource definitions if they are missing, and create each %s again"
            .formatted(kind));
  }

  /**
   * Returns whether the last pool was deleted on purpose, even while no allocator was watching.
   * This is not the case if the CRD was deleted, or if there never was a pool.
   */
  private boolean fromEmptiedResources(ConfigurationInput input) {
    return fromResources
        && !ConfigurationReader.usesResources(input)
        && input.configMap().isEmpty()
        && !input.isBlank("IPAddressPool");
  }

  private static boolean isBlankOfPools(ConfigurationInput input) {
    return input.configMap().isEmpty() && input.isBlank("IPAddressPool");
  }

  private void recordSource(boolean resources) {
    if (!Boolean.valueOf(resources).equals(recordedSource)) {
      recordedSource = resources;
      source.accept(resources);
    }
  }

  private void onErrors(List<ConfigurationProblem> found) {
    if (!found.equals(errors)) {
      errors = found;
      found.forEach(
          problem -> log.atError().addKeyValue("problem", problem).log("invalid configuration"));
    }
  }

  private @Nullable PendingWarnings pendingWarnings(List<ConfigurationProblem> found, long now) {
    if (found.equals(warnings)) {
      return null;
    }
    // Warnings that were fixed are cleared at once.
    return new PendingWarnings(found, warnings.containsAll(found) ? now : now + DEBOUNCE.toNanos());
  }

  private Pending pending(
      ConfigurationInput objects, ParseResult reading, boolean resources, long now) {
    Configuration next = UsableObjects.of(reading);
    boolean waits =
        active
                .map(old -> ConfigurationRules.losesSomething(old, next))
                .orElseGet(() -> next.pools().isEmpty())
            || ConfigurationRules.gainsUnannouncedPool(active, next);
    long first = pending == null ? now : pending.firstChange;
    // Wait longer for the last object of a kind: its CRD may be in the middle of being deleted, or
    // a backup may be being restored.
    Duration debounce = isEmptied(next) ? MAX_DEBOUNCE : DEBOUNCE;
    long due = Math.min(now + debounce.toNanos(), first + MAX_DEBOUNCE.toNanos());
    return new Pending(
        objects,
        next,
        reading.invalidNames("IPAddressPool"),
        UsableObjects.allocatablePools(reading),
        resources,
        first,
        waits ? due : now);
  }

  private boolean isEmptied(Configuration next) {
    return next.pools().isEmpty()
        || (!hasAdvertisements(next)
            && active.map(ActiveConfiguration::hasAdvertisements).orElse(true));
  }

  private static boolean hasAdvertisements(Configuration some) {
    return !some.l2Advertisements().isEmpty() || !some.bgp().advertisements().isEmpty();
  }

  /** Applies the pending changes that are due. */
  public void settle() {
    long now = nanoTime.getAsLong();
    Pending next = pending;
    if (next != null && now - next.due >= 0) {
      pending = null;
      activate(next);
    }
    PendingWarnings found = pendingWarnings;
    if (found != null && now - found.due >= 0) {
      pendingWarnings = null;
      found.warnings.stream()
          .filter(warning -> !warnings.contains(warning))
          .forEach(
              warning -> log.atWarn().addKeyValue("problem", warning).log("configuration warning"));
      warnings = found.warnings;
    }
  }

  private void activate(Pending change) {
    fromResources = change.fromResources;
    recordSource(fromResources);
    inForce = change.objects;
    unusablePools = change.unusablePools;
    allocatablePools = change.allocatablePools;
    memory.remember(RememberedObjects.write(change.objects));
    Configuration next = change.configuration;
    if (!active.equals(Optional.of(next))) {
      active = Optional.of(next);
      log.atInfo()
          .addKeyValue("pools", next.pools().size())
          .addKeyValue("l2Advertisements", next.l2Advertisements().size())
          .addKeyValue("bgpAdvertisements", next.bgp().advertisements().size())
          .addKeyValue("bgpPeers", next.bgp().peers().size())
          .addKeyValue("from", fromResources ? "custom resources" : "the ConfigMap")
          .log("configuration in force");
    }
  }

  /** Returns whether {@link #settle} would change something now. */
  public boolean isDue() {
    long now = nanoTime.getAsLong();
    return due().anyMatch(due -> now - due >= 0);
  }

  public OptionalLong millisUntilDue() {
    long now = nanoTime.getAsLong();
    return due().map(due -> Math.max(1, (due - now) / 1_000_000 + 1)).min();
  }

  private LongStream due() {
    Pending next = pending;
    PendingWarnings found = pendingWarnings;
    return LongStream.concat(
        next == null ? LongStream.empty() : LongStream.of(next.due),
        found == null ? LongStream.empty() : LongStream.of(found.due));
  }

  private record Pending(
      ConfigurationInput objects,
      Configuration configuration,
      Set<String> unusablePools,
      List<AddressPool> allocatablePools,
      boolean fromResources,
      long firstChange,
      long due) {}

  private record PendingWarnings(List<ConfigurationProblem> warnings, long due) {}
}
