package io.herald.speaker;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.herald.bootstrap.downing.DowningRule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.yaml.snakeyaml.Yaml;

/**
 * Checks the order of timeouts that depend on each other, using the real constants, the settings'
 * defaults and the DaemonSet. The timeline is in {@code docs/contributors/timing.md}. Constants are
 * read by reflection, so that they can stay private.
 */
class TimingRulesTest {

  private static final Config SETTINGS = ConfigFactory.parseResources("herald-settings.conf");

  @TestFactory
  Stream<DynamicTest> takeover() {
    return Stream.of(
        before(
            setting("liveness.hello-deadline"),
            setting("liveness.stalled-deadline"),
            "A paused speaker gets more time than a dead node, because its node still forwards."),
        before(
            setting("liveness.stalled-deadline"),
            constant("announcer.standin.RecentRequests.MAX_AGE"),
            "The requests that a hung speaker left unanswered are still buffered at the takeover."),
        before(
            setting("liveness.stalled-deadline"),
            setting("cluster.unreachable-after"),
            "Addresses move before Akka reacts, so no client waits for a membership change."),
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
    return Stream.of(
        before(
            setting("liveness.stalled-deadline"),
            setting("node-rules.silent-node-timeout"),
            "An address has moved before the connections through its silent node are reset."),
        before(
            constant("datapath.features.SilentPodDetector.IDLE_INTERVAL"),
            constant("datapath.rules.SampleRules.LIFETIME"),
            "An idle speaker reads a sampled SYN before the kernel forgets it."),
        before(
            maximum("NODE_RULES_SILENT_NODE_TIMEOUT")
                .plus(constant("allocator.spread.SpreadPlanner.LISTING_MARGIN")),
            constant("datapath.rules.Schema.RULES_LEASE"),
            "The node rules outlast the longest wait for a silent node."));
  }

  @TestFactory
  Stream<DynamicTest> standIns() {
    return Stream.of(
        before(
            constant("health.liveness.NodeState.MAX_STAND_IN"),
            constant("allocator.observation.DepartedSpeakers.TIMEOUT"),
            "Addresses leave a node without a speaker before its last report expires."),
        before(
            constant("health.liveness.NodeState.MAX_STAND_IN"),
            constant("datapath.rules.Schema.RULES_LEASE"),
            "A node passes packets on for as long as a stand-in attracts them to it."),
        before(
            constant("health.liveness.NodeState.MAX_STAND_IN"),
            constant("datapath.rules.MacRules.ACCEPTANCE"),
            "A node accepts its virtual MAC addresses for as long as a stand-in answers with them."),
        before(
            constant("health.liveness.NodeState.MAX_STAND_IN"),
            constant("datapath.features.GatewayTable.LEASE"),
            "The gateway rules work for as long as a stand-in attracts traffic to their node."),
        before(
            constant("speaker.status.SpeakerPod.START_TIME"),
            constant("health.liveness.NodeState.MAX_STAND_IN"),
            "A stand-in lasts for the slowest regular start of a speaker."));
  }

  @TestFactory
  Stream<DynamicTest> membership() {
    return Stream.of(
        before(
            constant("health.heartbeat.HeartbeatSettings.IDLE_INTERVAL").multipliedBy(3),
            constant("model.nodes.HeartbeatTrust.RECENT"),
            "Two lost heartbeats between idle peers do not make a member silent."),
        before(
            constant("health.heartbeat.HeartbeatSettings.MAX_INTERVAL"),
            constant("model.nodes.HeartbeatTrust.RECENT"),
            "A live member never counts as silent, even with the longest heartbeat interval."),
        before(
            constant("bootstrap.downing.Downing.TICK"),
            constant("bootstrap.downing.Downing.STALL_THRESHOLD"),
            "A regular tick does not look like a pause, which would restart all removal timers."),
        before(
            setting("cluster.remove-silent-after"),
            setting("cluster.remove-after"),
            "A member is removed sooner if two failure detectors agree."),
        before(
            manyLost().plus(constant("bootstrap.downing.DowningRule.HEAD_START")),
            constant("health.liveness.NodeState.MAX_STAND_IN"),
            "Even a minority removes many lost members before stand-ins end for a blocked speaker."),
        before(
            constant("bootstrap.keys.SpeakerKeys.READ_INTERVAL").multipliedBy(2),
            constant("bootstrap.keys.Keyring.PROPAGATION"),
            "A speaker that fails to read the keys once still has a new key before it is used."),
        before(
            constant("bootstrap.keys.SpeakerKeys.READ_INTERVAL"),
            constant("bootstrap.keys.Keyring.MIN_PROPAGATION"),
            "Speakers reread the keys before the replacement of a pending key is used."));
  }

  @TestFactory
  Stream<DynamicTest> lease() {
    return Stream.of(
        before(
            setting("allocator.lease-retry-period").multipliedBy(2),
            setting("allocator.lease-renew-deadline"),
            "One failed renewal does not stop the allocator."),
        before(
            setting("allocator.lease-renew-deadline"),
            setting("allocator.lease-duration"),
            "An allocator stops writing before another one can acquire its Lease."),
        before(
            setting("allocator.lease-duration").plus(setting("allocator.lease-retry-period")),
            setting("cluster.remove-after"),
            "A new allocator takes over before another speaker decides on removals in its place."),
        before(
            constant("allocator.AllocatorSupervisor.HEARTBEAT_INTERVAL"),
            constant("allocator.AllocatorHealth.HEARTBEAT_TIMEOUT"),
            "A working allocator never counts as stuck."));
  }

  @TestFactory
  Stream<DynamicTest> kubelet() {
    return Stream.of(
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
            "A stopping speaker that waits for a standby still has time to leave the cluster."),
        before(
            setting("cluster.leave-timeout"),
            gracePeriod(),
            "A stopping speaker finishes before the kubelet kills it."));
  }

  private static DynamicTest before(Duration shorter, Duration longer, String reason) {
    return DynamicTest.dynamicTest(reason, () -> assertThat(shorter).as(reason).isLessThan(longer));
  }

  /** Returns a constant, given its qualified name below {@code io.herald}. */
  private static Duration constant(String name) {
    int dot = name.lastIndexOf('.');
    try {
      Field field =
          Class.forName("io.herald." + name.substring(0, dot))
              .getDeclaredField(name.substring(dot + 1));
      field.setAccessible(true);
      Object value = field.get(null);
      return value instanceof Long number
          ? name.endsWith("_SECONDS") ? Duration.ofSeconds(number) : Duration.ofNanos(number)
          : (Duration) value;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("a timing rule names " + name + ", which does not exist", e);
    }
  }

  private static Duration setting(String key) {
    return SETTINGS.getDuration("herald." + key);
  }

  /** Returns the largest value that the chart accepts for a setting's variable. */
  private static Duration maximum(String variable) {
    return manifest("chart/setting-rules.yaml")
        .getDuration("durations.HERALD_" + variable + ".max");
  }

  private static Duration manyLost() {
    var timeouts =
        new DowningRule.Timeouts(
            setting("cluster.remove-after"), setting("cluster.remove-silent-after"));
    try {
      Method method = DowningRule.Timeouts.class.getDeclaredMethod("manyLost");
      method.setAccessible(true);
      return (Duration) method.invoke(timeouts);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("a timing rule names manyLost, which does not exist", e);
    }
  }

  /** Returns the least time for which a probe of the speaker fails before the kubelet kills it. */
  private static Duration failsAfter(String probe) {
    Config limits = pod().getConfigList("containers").get(0).getConfig(probe);
    return Duration.ofSeconds(
        limits.getLong("periodSeconds") * (limits.getLong("failureThreshold") - 1));
  }

  private static Duration gracePeriod() {
    return Duration.ofSeconds(pod().getLong("terminationGracePeriodSeconds"));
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
