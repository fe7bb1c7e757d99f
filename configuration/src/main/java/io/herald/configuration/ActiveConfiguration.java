package io.herald.configuration;

import io.herald.model.api.ConfigurationMemory;
import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which configuration is active, that is, used by the allocator, as the ConfigMap and the
 * custom resources change. An invalid object keeps its last valid version, as {@link
 * AcceptedChanges} decides. The package's Javadoc defines the terms. Not thread-safe.
 *
 * <p>A change that removes addresses or a pool's layer 2 announcement stays pending for {@code
 * ActiveConfiguration.DEBOUNCE}, because {@code kubectl apply} of several files arrives as several
 * changes, and no Service may lose its address in between. A new pool without an advertisement
 * waits too, or thousands of Services would report that they are not announced. So does the removal
 * of a BGP peer or advertisement, whose CRD may be about to disappear. All other changes become
 * active at once.
 *
 * <p>If there are no pools, the result depends on the reason:
 *
 * <ul>
 *   <li>If there never was a configuration, none becomes active and no Service is changed, because
 *       Herald may be installed before its pools.
 *   <li>If the user deleted the last IPAddressPool, an empty configuration becomes active after
 *       {@code ActiveConfiguration.MAX_DEBOUNCE}, and Services lose their addresses. This also
 *       holds if no allocator was running at the time, because each allocator records the source of
 *       its configuration for the next one.
 *   <li>If the ConfigMap or the CRD was deleted, the last configuration stays active. Deleting a
 *       CRD deletes its objects, and reinstalling it does not restore them, but that is not a
 *       decision to remove the pools.
 * </ul>
 */
public final class ActiveConfiguration {

  private static final Logger log = LoggerFactory.getLogger(ActiveConfiguration.class);

  private static final String POOL = "IPAddressPool";

  /**
   * How long the configuration objects must stay unchanged before a pending change, such as the
   * removal of a pool, becomes active.
   */
  static final Duration DEBOUNCE = Duration.ofSeconds(1);

  /** The longest time that a change stays pending, even if the objects keep changing. */
  static final Duration MAX_DEBOUNCE = Duration.ofSeconds(5);

  private enum Source {
    /** The pools are IPAddressPools. If none is left, the user has deleted the last one. */
    CUSTOM_RESOURCES,
    /**
     * The pools are in MetalLB's v0.9 ConfigMap, or there is no source at all. In both cases, a
     * lack of IPAddressPools takes no address from a Service.
     */
    CONFIG_MAP
  }

  private sealed interface State {
    Source source();
  }

  /**
   * The state before the first configuration becomes active.
   *
   * @param source the source of the previous allocator's configuration
   */
  private record Unconfigured(Source source) implements State {}

  /**
   * The state in which a configuration is active.
   *
   * @param objects the versions of the Kubernetes objects from which the configuration was parsed
   * @param invalidPools the names of the pools that are invalid even in these versions, because no
   *     valid version is known
   * @param allocatablePools the parts of the pools from which new addresses may be assigned
   */
  private record Configured(
      Source source,
      ConfigurationInput objects,
      Configuration configuration,
      Set<String> invalidPools,
      List<AddressPool> allocatablePools)
      implements State {

    Configured(Source source, ConfigurationInput objects, ParseResult result) {
      this(
          source,
          objects,
          SalvagedConfiguration.of(result),
          result.invalidNames(POOL),
          SalvagedConfiguration.allocatablePools(result));
    }

    Configured with(Configuration other) {
      return new Configured(source, objects, other, invalidPools, allocatablePools);
    }
  }

  /**
   * A configuration that is waiting to become active. The times are in nanoseconds.
   *
   * @param since when the wait began; a newer input replaces {@code next}, but keeps this time
   * @param due when {@code next} becomes active, unless a newer input arrives first
   */
  private record PendingChange(Configured next, long since, long due) {}

  private record ParsedInput(ConfigurationInput objects, ParseResult result) {
    static final ParsedInput NONE =
        new ParsedInput(
            new ConfigurationInput(Optional.empty(), List.of(), Map.of()),
            ParseResult.empty(List.of()));
  }

  private final ObjectRef expectedConfigMap;
  private final LongSupplier nanoTime;
  private final BooleanSupplier crdsRecreated;
  private final Consumer<Boolean> sourceRecorder;
  private final ConfigurationMemory memory;
  private final ReportedProblems problems = new ReportedProblems();

  private State state;
  private ParsedInput latest = ParsedInput.NONE;
  private Optional<PendingChange> pendingChange = Optional.empty();
  private Optional<Source> recordedSource = Optional.empty();

  /**
   * Starts without an active configuration, and without anything from a previous allocator.
   *
   * @param expectedConfigMap the ConfigMap to name in the error if there is no configuration
   */
  public ActiveConfiguration(ObjectRef expectedConfigMap, LongSupplier nanoTime) {
    this(expectedConfigMap, nanoTime, false, () -> false, unused -> {}, ConfigurationMemory.NONE);
  }

  /**
   * Starts without an active configuration, but with what the previous allocator recorded.
   *
   * @param fromResources whether the previous allocator's pools were IPAddressPools. If so, and
   *     there are none now, the user has deleted them.
   * @param crdsRecreated tells whether the CRDs were deleted and reinstalled while no allocator was
   *     running, which also explains missing pools. It is called only if the pools are missing.
   * @param sourceRecorder stores the next allocator's {@code fromResources}, whenever it changes
   * @param memory passes the last valid version of each object from one allocator to the next
   */
  public ActiveConfiguration(
      ObjectRef expectedConfigMap,
      LongSupplier nanoTime,
      boolean fromResources,
      BooleanSupplier crdsRecreated,
      Consumer<Boolean> sourceRecorder,
      ConfigurationMemory memory) {
    this.expectedConfigMap = expectedConfigMap;
    this.nanoTime = nanoTime;
    this.crdsRecreated = crdsRecreated;
    this.sourceRecorder = sourceRecorder;
    this.memory = memory;
    state = new Unconfigured(fromResources ? Source.CUSTOM_RESOURCES : Source.CONFIG_MAP);
  }

  /**
   * Returns whether the active configuration came from custom resources. Until one is active, the
   * answer is about the previous allocator's configuration.
   */
  public boolean isFromResources() {
    return state.source() == Source.CUSTOM_RESOURCES;
  }

  /**
   * Returns the active configuration, if there is one. Each invalid pool is extended by the
   * addresses that its Services already have, so that an error takes no address from a Service.
   */
  public Optional<Configuration> activeFor(Collection<Service> services) {
    if (!(state instanceof Configured active)) {
      return Optional.empty();
    }
    Set<String> invalid = new HashSet<>(active.invalidPools);
    invalid.addAll(latest.result.invalidNames(POOL));
    return Optional.of(HeldAddresses.keep(active.configuration, invalid, services));
  }

  /**
   * Returns the configuration's errors, followed by the warnings that have lasted for {@code
   * ActiveConfiguration.DEBOUNCE}.
   */
  public List<ConfigurationProblem> problems() {
    return problems.all();
  }

  /**
   * Returns the upcoming changes that the allocator must consider when it assigns new addresses: a
   * configuration that is about to become active, and pools that are invalid or deleted. Otherwise
   * it might assign an address that the Service would soon lose again.
   */
  public PendingConfiguration pending() {
    List<AddressPool> invalid = latest.result.invalidPools();
    if (!(state instanceof Configured active)) {
      return new PendingConfiguration(Optional.empty(), false, invalid);
    }
    Configuration next = forNewAddresses(pendingChange.map(PendingChange::next).orElse(active));
    boolean limits =
        pendingChange.isPresent() || !next.pools().equals(active.configuration.pools());
    return new PendingConfiguration(
        limits ? Optional.of(next) : Optional.empty(), pendingChange.isPresent(), invalid);
  }

  /**
   * Returns the configuration with only the pools that may assign new addresses. A deleted pool can
   * stay active while the input has errors. Its Services then keep their addresses, but no other
   * Service gets one.
   */
  private Configuration forNewAddresses(Configured configured) {
    List<AddressPool> pools = configured.allocatablePools;
    boolean poolsAreInConfigMap = !isFromResources() && latest.objects.configMap().isPresent();
    if (!latest.result.isValid() && !poolsAreInConfigMap) {
      Set<String> existing =
          latest.objects.ofKind(POOL).stream()
              .map(pool -> pool.ref().name())
              .collect(Collectors.toSet());
      pools = pools.stream().filter(pool -> existing.contains(pool.name())).toList();
    }
    return new Configuration(
        pools, configured.configuration.l2Advertisements(), configured.configuration.bgp());
  }

  /**
   * Parses the current configuration objects, and activates the result at once or after a delay.
   * The result replaces any change that is still pending.
   */
  public void onInput(ConfigurationInput input) {
    if (state instanceof Unconfigured
        && pendingChange.isEmpty()
        && isLastPoolDeleted(input)
        && crdsRecreated.getAsBoolean()) {
      state = new Unconfigured(Source.CONFIG_MAP);
      recordSource(Source.CONFIG_MAP);
    }
    Source source =
        ConfigurationReader.usesResources(input) || isLastPoolDeleted(input)
            ? Source.CUSTOM_RESOURCES
            : Source.CONFIG_MAP;
    List<ConfigurationProblem> found = new ArrayList<>();
    ConfigurationInput objects = restoreObjectsWithoutCrd(input, found);
    latest = new ParsedInput(objects, parse(source, objects));
    found.addAll(latest.result.problems());
    boolean poolsLostWithCrd = input.configMap().isEmpty() && input.lacksCrd(POOL);
    if (state instanceof Configured && isFromResources() && poolsLostWithCrd) {
      // The IPAddressPools have disappeared together with their CRD. Stop telling the next
      // allocator that the configuration comes from custom resources. It would otherwise take the
      // missing pools for a deliberate deletion, and remove the Services' addresses.
      recordSource(Source.CONFIG_MAP);
    }
    long now = nanoTime.getAsLong();
    pendingChange =
        latest.result.isValid()
            ? Optional.of(schedule(new Configured(source, objects, latest.result), now))
            : acceptDespiteErrors(source, found).map(next -> schedule(next, nanoTime.getAsLong()));
    problems.update(found, now);
    settle();
  }

  private ParseResult parse(Source source, ConfigurationInput objects) {
    return source == Source.CUSTOM_RESOURCES && !ConfigurationReader.usesResources(objects)
        ? CustomResourceReader.read(objects)
        : ConfigurationReader.read(objects, expectedConfigMap);
  }

  /**
   * Returns the next state when the latest input has errors: the changes that are safe, and the
   * active versions of all other objects. Returns empty if no change can be applied.
   *
   * @param found the input's problems, to which a warning is added for each change that must wait
   */
  private Optional<Configured> acceptDespiteErrors(
      Source source, List<ConfigurationProblem> found) {
    ConfigurationInput input = latest.objects;
    if (state instanceof Unconfigured
        && (source == Source.CUSTOM_RESOURCES || input.configMap().isPresent())) {
      memory.recall().ifPresent(json -> inherit(RememberedObjects.read(json, input)));
    }
    // Change nothing if a ConfigMap is involved. An invalid ConfigMap is never applied in part, and
    // custom resources replace an active ConfigMap only when all of them are valid.
    if (source == Source.CONFIG_MAP || (state instanceof Configured && !isFromResources())) {
      return Optional.empty();
    }
    AcceptedChanges changes =
        new AcceptedChanges(
            input, latest.result, state instanceof Configured active ? active.objects : input);
    found.removeAll(latest.result.invalidating());
    found.addAll(changes.problems());
    return Optional.of(new Configured(source, changes.objects(), parse(source, changes.objects())));
  }

  /** Activates the configuration objects that were active under the previous allocator. */
  private void inherit(ConfigurationInput objects) {
    Source source = objects.configMap().isEmpty() ? Source.CUSTOM_RESOURCES : Source.CONFIG_MAP;
    activate(new Configured(source, objects, parse(source, objects)));
  }

  /**
   * Returns the input plus the active advertisements and BGP peers that disappeared together with
   * their CRD, and adds an error to {@code found} for each such kind. These objects stay active
   * until the user creates an object of their kind again.
   */
  private ConfigurationInput restoreObjectsWithoutCrd(
      ConfigurationInput input, List<ConfigurationProblem> found) {
    if (!(state instanceof Configured active)
        || !isFromResources()
        || !ConfigurationReader.usesResources(input)) {
      return input;
    }
    List<ResourceSource> all = new ArrayList<>(input.resources());
    for (String kind : List.of("L2Advertisement", "BGPAdvertisement", "BGPPeer")) {
      if (input.lacksCrd(kind) && all.addAll(active.objects.ofKind(kind))) {
        found.add(crdDeleted(kind));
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
   * Returns whether the user has deleted the last IPAddressPool, and no ConfigMap replaces it.
   * Returns false if the pools disappeared together with their CRD, or if there never was a pool.
   */
  private boolean isLastPoolDeleted(ConfigurationInput input) {
    return isFromResources()
        && !ConfigurationReader.usesResources(input)
        && input.configMap().isEmpty()
        && !input.lacksCrd(POOL);
  }

  private void recordSource(Source source) {
    if (!recordedSource.equals(Optional.of(source))) {
      recordedSource = Optional.of(source);
      sourceRecorder.accept(source == Source.CUSTOM_RESOURCES);
    }
  }

  private PendingChange schedule(Configured change, long now) {
    Configuration next = change.configuration;
    Optional<Configuration> active = active();
    boolean waits =
        active
                .map(old -> ConfigurationRules.losesSomething(old, next))
                .orElse(next.pools().isEmpty())
            || ConfigurationRules.gainsUnannouncedPool(active, next)
            || active.filter(old -> losesBgpObjects(old.bgp(), next.bgp())).isPresent();
    // Delay the change by MAX_DEBOUNCE instead of DEBOUNCE if a whole kind of object is missing,
    // because a CRD may be in the middle of being deleted, or a backup of being restored. That
    // applies if there is no pool, if the first configuration has no advertisement, or if the last
    // advertisement or peer of a kind disappears.
    boolean noneLeft =
        next.pools().isEmpty()
            || (!hasAdvertisements(next) && active.isEmpty())
            || active.filter(old -> losesWholeKind(old, next)).isPresent();
    Duration debounce = noneLeft ? MAX_DEBOUNCE : DEBOUNCE;
    long since = pendingChange.map(PendingChange::since).orElse(now);
    long due = Math.min(now + debounce.toNanos(), since + MAX_DEBOUNCE.toNanos());
    return new PendingChange(change, since, waits ? due : now);
  }

  /**
   * Returns whether a peer or an advertisement is removed, which may be the beginning of the
   * deletion of its CRD.
   */
  private static boolean losesBgpObjects(BgpConfiguration before, BgpConfiguration after) {
    return after.peers().size() < before.peers().size()
        || after.advertisements().size() < before.advertisements().size();
  }

  private static boolean losesWholeKind(Configuration before, Configuration after) {
    return Stream.<Function<Configuration, List<?>>>of(
            Configuration::l2Advertisements,
            all -> all.bgp().advertisements(),
            all -> all.bgp().peers())
        .anyMatch(kind -> !kind.apply(before).isEmpty() && kind.apply(after).isEmpty());
  }

  private static boolean hasAdvertisements(Configuration configuration) {
    return !configuration.l2Advertisements().isEmpty()
        || !configuration.bgp().advertisements().isEmpty();
  }

  private Optional<Configuration> active() {
    return state instanceof Configured active
        ? Optional.of(active.configuration)
        : Optional.empty();
  }

  /** Activates the pending change and reports the new warnings, if their delays have passed. */
  public void settle() {
    long now = nanoTime.getAsLong();
    if (pendingChange.isPresent() && now - pendingChange.get().due >= 0) {
      Configured next = pendingChange.get().next;
      pendingChange = Optional.empty();
      activate(next);
    }
    problems.settle(now);
  }

  private void activate(Configured next) {
    recordSource(next.source);
    memory.remember(RememberedObjects.write(next.objects));
    Configuration configuration = next.configuration;
    // Keep the active Configuration instance if the new one is equal, so that later comparisons of
    // the two are quick.
    Optional<Configuration> unchanged = active().filter(configuration::equals);
    state = unchanged.map(next::with).orElse(next);
    if (unchanged.isEmpty()) {
      log.atInfo()
          .addKeyValue("pools", configuration.pools().size())
          .addKeyValue("l2Advertisements", configuration.l2Advertisements().size())
          .addKeyValue("bgpAdvertisements", configuration.bgp().advertisements().size())
          .addKeyValue("bgpPeers", configuration.bgp().peers().size())
          .addKeyValue("from", isFromResources() ? "custom resources" : "the ConfigMap")
          .log("configuration in force");
    }
  }

  /** Returns whether {@link #settle} would now activate a pending change or report warnings. */
  public boolean isDue() {
    long now = nanoTime.getAsLong();
    return dueTimes().anyMatch(due -> now - due >= 0);
  }

  public OptionalLong millisUntilDue() {
    long now = nanoTime.getAsLong();
    return dueTimes().map(due -> Math.max(1, (due - now) / 1_000_000 + 1)).min();
  }

  private LongStream dueTimes() {
    return Stream.concat(pendingChange.map(PendingChange::due).stream(), problems.due().stream())
        .mapToLong(Long::longValue);
  }

  /**
   * Holds and logs the configuration problems that users see. Errors appear at once. New warnings
   * appear after {@link #DEBOUNCE}, because most of them concern an object that is about to be
   * created.
   */
  private static final class ReportedProblems {
    private record PendingWarnings(List<ConfigurationProblem> warnings, long due) {}

    private List<ConfigurationProblem> errors = List.of();
    private List<ConfigurationProblem> warnings = List.of();
    private Optional<PendingWarnings> pending = Optional.empty();

    List<ConfigurationProblem> all() {
      return Stream.concat(errors.stream(), warnings.stream()).toList();
    }

    Optional<Long> due() {
      return pending.map(PendingWarnings::due);
    }

    void update(List<ConfigurationProblem> found, long now) {
      var newErrors = found.stream().filter(ConfigurationProblem::isError).toList();
      if (!newErrors.equals(errors)) {
        errors = newErrors;
        errors.forEach(
            error -> log.atError().addKeyValue("problem", error).log("invalid configuration"));
      }
      var next = found.stream().filter(problem -> !problem.isError()).toList();
      // Skip the delay if no warning is new, so that corrected warnings disappear at once.
      long due = warnings.containsAll(next) ? now : now + DEBOUNCE.toNanos();
      pending =
          next.equals(warnings) ? Optional.empty() : Optional.of(new PendingWarnings(next, due));
    }

    void settle(long now) {
      if (pending.isPresent() && now - pending.get().due >= 0) {
        List<ConfigurationProblem> next = pending.get().warnings;
        pending = Optional.empty();
        next.stream()
            .filter(warning -> !warnings.contains(warning))
            .forEach(
                warning ->
                    log.atWarn().addKeyValue("problem", warning).log("configuration warning"));
        warnings = next;
      }
    }
  }
}
