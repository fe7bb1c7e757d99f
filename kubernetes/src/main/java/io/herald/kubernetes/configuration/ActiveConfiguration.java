package io.herald.kubernetes.configuration;

import io.herald.actors.config.AddressPool;
import io.herald.actors.config.Configuration;
import io.herald.actors.config.ConfigurationProblem;
import io.herald.actors.config.PendingConfiguration;
import io.herald.actors.meta.ObjectRef;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the active configuration. Pools, layer 2 and BGP each keep their last valid state. Custom
 * resources take precedence over the ConfigMap. Not thread-safe.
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
  private @Nullable Boolean recordedSource;

  private Optional<Configuration> active = Optional.empty();
  private List<ConfigurationProblem> errors = List.of();
  private List<ConfigurationProblem> warnings = List.of();
  private boolean fromResources;
  private List<AddressPool> rejectedPools = List.of();
  private Optional<Configuration> remainingPools = Optional.empty();

  private @Nullable Pending pending;
  private @Nullable PendingWarnings pendingWarnings;

  /**
   * Starts without an active configuration.
   *
   * @param expectedConfigMap the ConfigMap to name in the error if there is no configuration
   */
  public ActiveConfiguration(ObjectRef expectedConfigMap, LongSupplier nanoTime) {
    this(expectedConfigMap, nanoTime, false, () -> false, unused -> {});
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
      Consumer<Boolean> source) {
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

  /** Returns the last valid parts, or empty if there never were any. */
  public Optional<Configuration> active() {
    return active;
  }

  /** Returns the problems of the latest input, errors first. */
  public List<ConfigurationProblem> problems() {
    return Stream.concat(errors.stream(), warnings.stream()).toList();
  }

  /** Returns what was read but is not active yet, for Services that need an address now. */
  public PendingConfiguration pending() {
    Pending next = pending;
    return next == null || active.isEmpty()
        ? new PendingConfiguration(remainingPools, false, rejectedPools)
        : new PendingConfiguration(Optional.of(next.configuration), true, rejectedPools);
  }

  public void onInput(ConfigurationInput input) {
    if (active.isEmpty()
        && pending == null
        && fromEmptiedResources(input)
        && crdsRecreated.getAsBoolean()) {
      fromResources = false;
      recordSource(false);
    }
    ParseResult reading = read(input);
    rejectedPools = reading.rejectedPools();
    remainingPools = reading.pools().isPresent() ? Optional.empty() : withoutDeletedPools(input);
    onErrors(reading.errors());
    if (fromResources && active.isPresent() && isBlankOfPools(input)) {
      recordSource(false);
    }
    long now = nanoTime.getAsLong();
    pendingWarnings = pendingWarnings(reading.warnings(), now);
    boolean resources = ConfigurationReader.usesResources(input) || fromEmptiedResources(input);
    // Parts of two sources cannot be mixed, so switch only when the new source is fully valid.
    boolean otherSource = active.isPresent() && fromResources != resources;
    Optional<Configuration> next =
        otherSource ? reading.configuration() : reading.completedBy(active);
    pending = next.map(found -> pending(found, resources, now)).orElse(null);
    settle();
  }

  private ParseResult read(ConfigurationInput input) {
    ParseResult reading =
        fromEmptiedResources(input)
            ? CustomResourceReader.read(input)
            : ConfigurationReader.read(input, expectedConfigMap);
    return fromResources && active.isPresent() && ConfigurationReader.usesResources(input)
        ? withoutBlank(reading, input, active.get())
        : reading;
  }

  /** Discards each part whose objects were deleted together with their CRD. */
  private ParseResult withoutBlank(
      ParseResult reading, ConfigurationInput input, Configuration last) {
    ParseResult read = reading;
    if (input.isBlank("L2Advertisement") && !last.l2Advertisements().isEmpty()) {
      read = read.withoutLayer2(crdDeleted("L2Advertisement"));
    }
    if (input.isBlank("BGPAdvertisement") && !last.bgp().advertisements().isEmpty()) {
      read = read.withoutBgp(crdDeleted("BGPAdvertisement"));
    }
    if (input.isBlank("BGPPeer") && !last.bgp().peers().isEmpty()) {
      read = read.withoutBgp(crdDeleted("BGPPeer"));
    }
    return read;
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

  /**
   * Returns the active pools without the deleted ones, for use while the new pools are invalid.
   * Services keep their addresses from a deleted pool, but no other Service gets one.
   */
  private Optional<Configuration> withoutDeletedPools(ConfigurationInput input) {
    if (active.isEmpty() || (!fromResources && input.configMap().isPresent())) {
      return Optional.empty();
    }
    Configuration last = active.get();
    Set<String> present =
        input.ofKind("IPAddressPool").stream()
            .map(source -> source.ref().name())
            .collect(Collectors.toSet());
    List<AddressPool> left =
        last.pools().stream().filter(pool -> present.contains(pool.name())).toList();
    return left.size() == last.pools().size()
        ? Optional.empty()
        : Optional.of(new Configuration(left, last.l2Advertisements(), last.bgp()));
  }

  private void onErrors(List<ConfigurationProblem> found) {
    if (!found.equals(errors)) {
      errors = found;
      String last = active.isPresent() ? "the last valid part" : "nothing, no Service is touched";
      found.forEach(
          problem ->
              log.atError()
                  .addKeyValue("problem", problem)
                  .addKeyValue("inForce", problem.isInvalidating() ? last : "the rest")
                  .log("invalid configuration"));
    }
  }

  private @Nullable PendingWarnings pendingWarnings(List<ConfigurationProblem> found, long now) {
    if (found.equals(warnings)) {
      return null;
    }
    // Warnings that were fixed are cleared at once.
    return new PendingWarnings(found, warnings.containsAll(found) ? now : now + DEBOUNCE.toNanos());
  }

  private Pending pending(Configuration next, boolean resources, long now) {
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
    return new Pending(next, resources, first, waits ? due : now);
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
      fromResources = next.fromResources;
      recordSource(fromResources);
      activate(next.configuration);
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

  private void activate(Configuration next) {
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
      Configuration configuration, boolean fromResources, long firstChange, long due) {}

  private record PendingWarnings(List<ConfigurationProblem> warnings, long due) {}
}
