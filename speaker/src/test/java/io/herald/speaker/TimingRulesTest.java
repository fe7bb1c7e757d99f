package io.herald.speaker;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.herald.bootstrap.downing.DowningRule;
import io.herald.speaker.settings.Settings;
import io.herald.speaker.settings.SettingsException;
import io.herald.speaker.settings.SettingsLoader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.yaml.snakeyaml.Yaml;

/**
 * Checks the order of timeouts that depend on each other, using the real constants, the settings
 * and the DaemonSet. A rule that involves settings runs with every combination of their default,
 * minimum and maximum that {@link SettingsLoader} accepts. The timeline is in {@code
 * docs/contributors/timing.md}. Constants are read by reflection, so that they can stay private.
 */
class TimingRulesTest {

  /** The range of each setting. {@code ChartTest} compares these ranges with the loader's. */
  private static final Config BOUNDS = manifest("chart/setting-rules.yaml").getConfig("durations");

  /** The settings that the loader validates or adapts together, and that thus vary together. */
  private static final List<List<String>> COUPLED =
      List.of(
          List.of(
              "liveness.hello-interval", "liveness.hello-deadline", "liveness.stalled-deadline"),
          List.of(
              "allocator.lease-duration",
              "allocator.lease-renew-deadline",
              "allocator.lease-retry-period"));

  private static final Map<List<String>, List<Choice>> LOADED = new HashMap<>();

  @TestFactory
  Stream<DynamicTest> takeover() {
    return check(
        before(
            setting("liveness.hello-interval"),
            setting("liveness.stalled-deadline"),
            "The pause between two heartbeats does not make a speaker stop answering."),
        notAfter(
            setting("liveness.hello-deadline"),
            setting("liveness.stalled-deadline"),
            "A paused speaker gets no less time than a dead node, because its node forwards."),
        before(
                setting("liveness.stalled-deadline"),
                constant("announcer.standin.RecentRequests.MAX_AGE"),
                "The requests that a hung speaker left unanswered are still buffered at the takeover.")
            .unless("liveness.stalled-deadline=max"),
        before(
                setting("liveness.stalled-deadline"),
                setting("cluster.unreachable-after"),
                "The heartbeats detect a hung speaker before Akka marks it unreachable.")
            .unless("liveness.stalled-deadline=max", "cluster.unreachable-after=min"),
        before(
            constant("announcer.AnnouncementCore.TICK"),
            constant("announcer.takeover.ReceivedClaims.CLAIM_TTL"),
            "A node repeats its takeover before the other nodes forget it."),
        before(
            constant("announcer.takeover.UnreachableCompetitors.CLAIM_TIMEOUT"),
            constant("announcer.takeover.UnreachableCompetitors.TIE_BREAK_AFTER"),
            "The plan settles a conflict between two speakers before their node names do."),
        before(
            constant("health.deadnodes.verdict.SharedVerdicts.REPEAT_INTERVAL"),
            constant("health.deadnodes.verdict.SharedVerdicts.LIFETIME"),
            "A speaker repeats its list of dead nodes before that list expires."),
        before(
            constant("health.liveness.CheckResults.UNCONFIRMED_TIMEOUT"),
            constant("health.liveness.CheckResults.HANG_TIMEOUT"),
            "A kubelet that answers late gets more time than one whose port is closed."));
  }

  @TestFactory
  Stream<DynamicTest> connections() {
    return check(
        before(
                setting("liveness.hello-deadline"),
                setting("node-rules.silent-node-timeout"),
                "A silent node counts as dead before the connections through it are reset.")
            .unless("liveness.hello-deadline=max", "node-rules.silent-node-timeout=min"),
        before(
            setting("node-rules.silent-node-timeout")
                .plus(constant("placement.spread.SpreadPlanner.LISTING_MARGIN")),
            constant("datapath.connections.script.Schema.RULES_LEASE"),
            "The node rules outlast the longest wait for a silent node."),
        before(
            constant("datapath.pods.ledger.SweepSchedule.MAX_DELAY"),
            constant("datapath.pods.ledger.PodLedger.RECORD_LIFETIME"),
            "A pod that has left is still known when a sweep finds its connections."),
        before(
            constant("datapath.pods.ledger.PodLedger.PROXY_DELAY"),
            constant("datapath.pods.ledger.PodLedger.RECORD_LIFETIME"),
            "A dead pod is known for as long as kube-proxy may choose it."),
        before(
            constant("datapath.pods.SynProbes.TIMEOUT"),
            constant("datapath.pods.ledger.PodLedger.CHECK_INTERVAL"),
            "A probe has timed out before its pod gets the next one."),
        before(
            constant("datapath.pods.SilentPodDetector.IDLE_INTERVAL"),
            constant("datapath.pods.ledger.SweepSchedule.SAMPLING_DELAY"),
            "A new address counts as used until the SYNs of its clients are recorded."));
  }

  @TestFactory
  Stream<DynamicTest> silentPods() {
    return check(
        before(
            constant("datapath.pods.SilentPodDetector.IDLE_INTERVAL"),
            constant("datapath.pods.script.SampleRules.LIFETIME"),
            "An idle speaker reads a sampled SYN before the kernel forgets it."),
        before(
            constant("datapath.pods.ArrivalReader.INTERVAL"),
            constant("datapath.pods.SilentPodDetector.IDLE_INTERVAL"),
            "An idle speaker reads the arriving SYNs in every round."),
        before(
            constant("datapath.pods.SilentPodDetector.IDLE_INTERVAL"),
            constant("datapath.pods.LinuxPodKernel.SAMPLING_LEASE"),
            "An idle speaker renews the sampling rules before they expire."),
        before(
            constant("datapath.pods.SilentPodDetector.OVERDUE"),
            constant("datapath.pods.SynProbes.TIMEOUT"),
            "The probes of a pod can start before a client's SYN counts as unanswered."),
        before(
            constant("datapath.pods.SynProbes.TIMEOUT")
                .plus(constant("datapath.pods.SilentPodDetector.BUSY_INTERVAL")),
            constant("datapath.pods.silence.PodHistory.SLOW_INTERVAL"),
            "A probe of a silent pod has its result before the next one is sent."),
        before(
            constant("datapath.pods.silence.SkipDelay.MAX_DELAY"),
            constant("datapath.pods.silence.SilentPods.CLIENT_EVIDENCE"),
            "A client's missed SYN still counts when its pod may be skipped again."),
        before(
                takeoverTime(),
                constant("datapath.pods.silence.SilentPods.REPORT_DELAY"),
                "A dead node is reported as such, and not as a set of silent pods.")
            .unless("liveness.hello-deadline=max", "liveness.takeover-delay=max"));
  }

  @TestFactory
  Stream<DynamicTest> forwarding() {
    Term interval = constant("health.forwarding.ForwardingProber.INTERVAL");
    Term nodeSilence = constant("health.forwarding.Findings.NODE_SILENCE");
    Term serviceSilence = constant("health.forwarding.Findings.SERVICE_SILENCE");
    Term report =
        interval.plus(nodeSilence).plus(constant("health.forwarding.ForwardingProber.TIMEOUT"));
    int services = (int) field("placement.plan.ProbeTargets.EXAMINED_PER_FAMILY", null);
    return check(
        before(
            constant("health.forwarding.OwnVerdict.CLIENT_MARGIN"),
            nodeSilence.plus(constant("health.forwarding.ForwardingProber.TIMEOUT")),
            "A connection from before a failure does not overrule the probes that report it."),
        before(
            report,
            constant("health.forwarding.OwnVerdict.GRACE"),
            "A new prober confirms a failure before the verdict on it expires."),
        before(
            report,
            constant("health.forwarding.OwnVerdict.FIRST_RESULT"),
            "A node that does not forward is reported before it would count as working."),
        before(
            report.plus(setting("liveness.takeover-delay")),
            constant("placement.history.NetworkGrace.GRACE"),
            "A node that does not forward loses its addresses while its condition is ignored."),
        before(
            interval.times((int) field("health.forwarding.ProbeHistory.WINDOW", null)),
            serviceSilence,
            "The time, and not the number of probes, decides when a Service counts as silent."),
        before(
            serviceSilence.plus(interval).times(services - 1),
            constant("health.forwarding.OwnVerdict.FILTER_DELAY"),
            "Behind a firewall, all probed Services are reported before the first one moves."),
        before(
            serviceSilence.plus(interval).times(services),
            constant("datapath.pods.silence.FailingPorts.LIFETIME"),
            "The probes of a port whose clients have given up last until they have a result."));
  }

  @TestFactory
  Stream<DynamicTest> standIns() {
    Term untilMove =
        setting("liveness.stalled-deadline")
            .plus(constant("health.liveness.NodeState.MAX_STAND_IN"))
            .plus(setting("liveness.takeover-delay"));
    return check(
        before(
            untilMove,
            constant("allocator.observation.DepartedSpeakers.TIMEOUT"),
            "Addresses leave a node without a speaker before its last report expires."),
        before(
            untilMove,
            constant("datapath.connections.script.Schema.RULES_LEASE"),
            "A node passes packets on for as long as a stand-in attracts them to it."),
        before(
            untilMove,
            constant("datapath.local.script.MacRules.ACCEPTANCE"),
            "A node accepts its virtual MAC addresses for as long as a stand-in answers with them."),
        before(
            untilMove,
            constant("datapath.local.GatewayTable.LEASE"),
            "The gateway rules work for as long as a stand-in attracts traffic to their node."),
        before(
            killedAfter("livenessProbe").plus(constant("view.SpeakerPod.START_TIME")),
            constant("health.liveness.NodeState.MAX_STAND_IN"),
            "A stand-in lasts until the kubelet has killed a hung speaker and a new one runs."));
  }

  @TestFactory
  Stream<DynamicTest> membership() {
    return check(
        before(
            constant("health.heartbeat.HeartbeatSettings.IDLE_INTERVAL").times(3),
            constant("actors.nodes.HeartbeatTrust.RECENT"),
            "Two lost heartbeats between idle peers do not make a member silent."),
        before(
            setting("liveness.hello-interval"),
            constant("actors.nodes.HeartbeatTrust.RECENT"),
            "A live member never counts as silent, even with the longest heartbeat interval."),
        before(
            constant("bootstrap.downing.Downing.TICK"),
            constant("bootstrap.downing.Downing.STALL_THRESHOLD"),
            "A regular tick does not look like a pause, which would restart all removal timers."),
        before(
                constant("bootstrap.downing.Downing.STALL_THRESHOLD"),
                setting("cluster.unreachable-after"),
                "A pause that makes the other members look unreachable restarts the removal timers.")
            .unless("cluster.unreachable-after=min"),
        notAfter(
            constant("bootstrap.forming.AkkaConfig.MEAN_HEARTBEAT_DELAY"),
            setting("cluster.unreachable-after"),
            "The heartbeat pause that Akka accepts is not negative."),
        before(
                setting("cluster.remove-silent-after"),
                setting("cluster.remove-after"),
                "A member is removed sooner if two failure detectors agree.")
            .unless("cluster.remove-silent-after=max", "cluster.remove-after=min"),
        before(
                manyLost().plus(constant("bootstrap.downing.DowningRule.HEAD_START")),
                constant("health.liveness.NodeState.MAX_STAND_IN"),
                "Even a minority removes many lost members before stand-ins end for a blocked speaker.")
            .unless("cluster.remove-after=max"),
        before(
            constant("bootstrap.keys.SpeakerKeys.READ_INTERVAL").times(2),
            constant("bootstrap.keys.Keyring.PROPAGATION"),
            "A speaker that fails to read the keys once still has a new key before it is used."),
        before(
            constant("bootstrap.keys.SpeakerKeys.READ_INTERVAL"),
            constant("bootstrap.keys.Keyring.MIN_PROPAGATION"),
            "Speakers reread the keys before the replacement of a pending key is used."));
  }

  @TestFactory
  Stream<DynamicTest> lease() {
    return check(
        before(
                // LeaseSteps adds up to a tenth as jitter, and retries after half a period.
                setting("allocator.lease-retry-period").times(1.6),
                setting("allocator.lease-renew-deadline"),
                "One failed renewal does not stop the allocator.")
            .unless("allocator.lease-retry-period=max"),
        before(
            setting("allocator.lease-renew-deadline"),
            setting("allocator.lease-duration"),
            "An allocator stops writing before another one can acquire its Lease."),
        before(
                setting("allocator.lease-duration").plus(setting("allocator.lease-retry-period")),
                setting("cluster.remove-after"),
                "A new allocator takes over before another speaker decides on removals in its place.")
            .unless(
                "allocator.lease-duration=max",
                "allocator.lease-renew-deadline=max",
                "allocator.lease-retry-period=max",
                "cluster.remove-after=min"),
        before(
            constant("allocator.AllocatorSupervisor.HEARTBEAT_INTERVAL"),
            constant("allocator.AllocatorHealth.HEARTBEAT_TIMEOUT"),
            "A working allocator never counts as stuck."));
  }

  @TestFactory
  Stream<DynamicTest> kubelet() {
    return check(
        before(
            constant("bootstrap.keys.SpeakerKeys.STARTUP_TIMEOUT"),
            failsAfter("startupProbe"),
            "A speaker that cannot read its keys names the cause before the kubelet kills it."),
        before(
            constant("speaker.SpeakerProcess.TERMINATION_TIMEOUT_SECONDS"),
            failsAfter("livenessProbe"),
            "A speaker gives up on its old actor system before the kubelet kills it."),
        before(
                constant("announcer.NodeShutdown.HANDOVER_TIMEOUT"),
                setting("cluster.leave-timeout"),
                "A stopping speaker that waits for a standby still has time to leave the cluster.")
            .unless("cluster.leave-timeout=min"),
        before(
                setting("cluster.leave-timeout"),
                gracePeriod(),
                "A stopping speaker finishes before the kubelet kills it.")
            .unless("cluster.leave-timeout=max"));
  }

  /** A duration that is computed from the values of the settings {@code keys}. */
  private record Term(Set<String> keys, Function<Map<String, Duration>, Duration> value) {
    static Term of(Duration fixed) {
      return new Term(Set.of(), values -> fixed);
    }

    Term map(UnaryOperator<Duration> function) {
      return new Term(keys, value.andThen(function));
    }

    Term times(double factor) {
      return map(duration -> Duration.ofNanos(Math.round(duration.toNanos() * factor)));
    }

    Term plus(Term other) {
      return new Term(
          union(keys, other.keys), values -> value.apply(values).plus(other.value.apply(values)));
    }
  }

  /** The loaded values of some settings, of which those in {@code extremes} are not the default. */
  private record Choice(Set<String> extremes, Map<String, Duration> values) {
    Choice and(Choice other) {
      Map<String, Duration> all = new HashMap<>(values);
      all.putAll(other.values);
      return new Choice(union(extremes, other.extremes), all);
    }
  }

  private record Rule(Term shorter, Term longer, String reason, Set<String> exceptions) {
    /** Names the extremes that reverse this order. The note must say what each of them causes. */
    Rule unless(String... extremes) {
      return new Rule(shorter, longer, reason, Set.of(extremes));
    }

    void verify() throws IOException {
      Set<String> needed = new HashSet<>();
      for (Choice choice : choices(union(shorter.keys(), longer.keys()))) {
        Duration first = shorter.value().apply(choice.values());
        Duration second = longer.value().apply(choice.values());
        List<String> excuses = choice.extremes().stream().filter(exceptions::contains).toList();
        if (excuses.isEmpty()) {
          assertThat(first).as("%s Extremes: %s", reason, choice.extremes()).isLessThan(second);
        } else if (excuses.size() == 1 && first.compareTo(second) >= 0) {
          needed.addAll(excuses);
        }
      }
      assertThat(needed).as("%s The extremes that reverse this", reason).isEqualTo(exceptions);
      String note = Files.readString(Path.of("../docs/contributors/timing.md"));
      for (String exception : exceptions) {
        assertThat(note).contains("`" + exception.replaceAll(".*[.]|=.*", "") + "` is ");
      }
    }
  }

  private static Stream<DynamicTest> check(Rule... rules) {
    return Stream.of(rules).map(rule -> DynamicTest.dynamicTest(rule.reason(), rule::verify));
  }

  private static Rule before(Term shorter, Term longer, String reason) {
    return new Rule(shorter, longer, reason, Set.of());
  }

  private static Rule notAfter(Term shorter, Term longer, String reason) {
    return before(shorter, longer.map(duration -> duration.plusNanos(1)), reason);
  }

  /** Returns every accepted combination of the default, minimum and maximum of these settings. */
  private static List<Choice> choices(Set<String> keys) {
    List<Choice> all = List.of(new Choice(Set.of(), Map.of()));
    for (List<String> group : keys.stream().map(TimingRulesTest::group).distinct().toList()) {
      List<Choice> loaded = LOADED.computeIfAbsent(group, TimingRulesTest::loadExtremes);
      all = all.stream().flatMap(choice -> loaded.stream().map(choice::and)).toList();
    }
    return all;
  }

  private static List<String> group(String key) {
    return COUPLED.stream().filter(group -> group.contains(key)).findAny().orElse(List.of(key));
  }

  private static List<Choice> loadExtremes(List<String> group) {
    List<Set<String>> combinations = new ArrayList<>(List.of(Set.of()));
    for (String key : group) {
      for (Set<String> others : List.copyOf(combinations)) {
        combinations.add(union(others, Set.of(key + "=min")));
        combinations.add(union(others, Set.of(key + "=max")));
      }
    }
    List<Choice> accepted = combinations.stream().flatMap(some -> load(group, some)).toList();
    assertThat(accepted.stream().flatMap(choice -> choice.extremes().stream()).distinct())
        .as("the loader accepts both extremes of each of %s", group)
        .hasSize(2 * group.size());
    return accepted;
  }

  /** Loads the settings with these extremes. The result is empty if the loader rejects them. */
  private static Stream<Choice> load(List<String> group, Set<String> extremes) {
    Map<String, String> variables = new HashMap<>();
    variables.put("HERALD_NODE_NAME", "node");
    variables.put("HERALD_NODE_NAMESPACE", "herald");
    variables.put("HERALD_NETWORK_HOST", "127.0.0.1");
    for (String extreme : extremes) {
      String[] parts = extreme.split("=", 2);
      String variable = "HERALD_" + parts[0].toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
      variables.put(variable, BOUNDS.getConfig(variable).getString(parts[1]));
    }
    try {
      Settings settings = new SettingsLoader(variables, Map.of(), Optional.empty()).load();
      Map<String, Duration> values = new HashMap<>();
      group.forEach(key -> values.put(key, effective(settings, key)));
      return Stream.of(new Choice(extremes, values));
    } catch (SettingsException e) {
      return Stream.empty();
    }
  }

  /** Returns the value in effect. The loader adapts the Lease's durations to each other. */
  private static Duration effective(Settings settings, String key) {
    return switch (key) {
      case "allocator.lease-duration" -> settings.allocator().leaseDuration();
      case "allocator.lease-renew-deadline" -> settings.allocator().leaseRenewDeadline();
      case "allocator.lease-retry-period" -> settings.allocator().leaseRetryPeriod();
      default -> settings.config().getDuration("herald." + key);
    };
  }

  private static Term setting(String key) {
    return new Term(Set.of(key), values -> values.get(key));
  }

  private static Term constant(String name) {
    Object value = field(name, null);
    return Term.of(
        value instanceof Long number
            ? name.endsWith("_SECONDS") ? Duration.ofSeconds(number) : Duration.ofNanos(number)
            : (Duration) value);
  }

  /** Returns the value of a field, given its qualified name below {@code io.herald}. */
  private static Object field(String name, @Nullable Object instance) {
    int dot = name.lastIndexOf('.');
    try {
      Field field =
          Class.forName("io.herald." + name.substring(0, dot))
              .getDeclaredField(name.substring(dot + 1));
      field.setAccessible(true);
      return field.get(instance);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("a timing rule names " + name + ", which does not exist", e);
    }
  }

  /** Returns the time from a node's death until its addresses move. */
  private static Term takeoverTime() {
    return setting("liveness.hello-deadline").plus(setting("liveness.takeover-delay"));
  }

  private static Term manyLost() {
    return setting("cluster.remove-after").map(TimingRulesTest::manyLost);
  }

  private static Duration manyLost(Duration removeAfter) {
    try {
      Method method = DowningRule.Timeouts.class.getDeclaredMethod("manyLost");
      method.setAccessible(true);
      return (Duration) method.invoke(new DowningRule.Timeouts(removeAfter, removeAfter));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("a timing rule names manyLost, which does not exist", e);
    }
  }

  /** Returns the least time for which a probe of the speaker fails before the kubelet kills it. */
  private static Term failsAfter(String probe) {
    Config limits = pod().getConfigList("containers").get(0).getConfig(probe);
    return Term.of(
        Duration.ofSeconds(
            limits.getLong("periodSeconds") * (limits.getLong("failureThreshold") - 1)));
  }

  /** Returns the longest time for which a speaker that fails a probe keeps running. */
  private static Term killedAfter(String probe) {
    Config limits = pod().getConfigList("containers").get(0).getConfig(probe);
    return Stream.of("periodSeconds", "timeoutSeconds", "terminationGracePeriodSeconds")
        .map(key -> Term.of(Duration.ofSeconds(limits.getLong(key))))
        .reduce(failsAfter(probe), Term::plus);
  }

  private static Term gracePeriod() {
    return Term.of(Duration.ofSeconds(pod().getLong("terminationGracePeriodSeconds")));
  }

  private static Set<String> union(Set<String> some, Set<String> others) {
    return Stream.concat(some.stream(), others.stream()).collect(Collectors.toSet());
  }

  private static Config pod() {
    return manifest("base/daemonset.yaml").getConfig("spec.template.spec");
  }

  private static Config manifest(String file) {
    try {
      Map<String, Object> yaml = new Yaml().load(Files.readString(Path.of("../manifests", file)));
      return ConfigValueFactory.fromMap(yaml).toConfig();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
