package io.herald.speaker.allocation;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.ActorContext;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.allocator.AllocatorHealth;
import io.herald.allocator.AllocatorPorts;
import io.herald.allocator.AllocatorRelay;
import io.herald.allocator.AllocatorSettings;
import io.herald.allocator.Elector;
import io.herald.bootstrap.forming.KnownSpeakers;
import io.herald.bootstrap.merge.ClusterView;
import io.herald.health.probe.KubeProxyClient;
import io.herald.kubernetes.KubernetesConnection;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.model.api.KubernetesApi;
import io.herald.model.api.WriteProblem;
import io.herald.model.json.Records;
import io.herald.model.state.StateDocument.WriteFault;
import io.herald.model.state.StateSection;
import io.herald.placement.spread.SpreadSettings;
import io.herald.runtime.threads.Threads;
import io.herald.speaker.http.StateRegistry;
import io.herald.speaker.metrics.ApiTraffic;
import io.herald.speaker.metrics.SpeakerState;
import io.herald.speaker.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Starts the allocator's actors and connects them to the Kubernetes API. */
public final class AllocatorWiring {

  /**
   * How long the allocator withholds an address after another host was found to use it. This gives
   * an operator time to react, yet makes the address usable again soon after that host has released
   * it.
   */
  private static final Duration QUARANTINE = Duration.ofMinutes(10);

  private AllocatorWiring() {}

  /**
   * Spawns the actors that elect, run and monitor this speaker's allocator, as watched children of
   * {@code context}.
   *
   * @return an actor that forwards messages to the active allocator on whichever node it runs, or a
   *     reference that drops all messages if the Kubernetes API is disabled
   */
  public static ActorRef<AllocatorCommand> start(
      ActorContext<?> context,
      Settings settings,
      StateRegistry state,
      ClusterView cluster,
      KnownSpeakers known,
      SpeakerState speakerState,
      AllocatorHealth health,
      ApiTraffic traffic) {
    ActorSystem<?> system = context.getSystem();

    if (!settings.kubernetes().enabled()) {
      return system.ignoreRef();
    }
    state.section(
        StateSection.API_WRITES,
        () ->
            Records.write(traffic.writeProblem().map(AllocatorWiring::toEntry).stream().toList()));
    state.problems("api", traffic::problems);
    KubernetesSettings kubernetes = kubernetesSettings(settings);
    ActorRef<Elector.Command> elector =
        context.spawn(
            Elector.create(
                allocatorSettings(settings),
                new AllocatorPorts(
                    () -> open(kubernetes, traffic),
                    speakerState::allocator,
                    health,
                    new KubeProxyClient()::serves,
                    known::nodesWithPods),
                cluster::allocators),
            "elector");
    context.watch(elector);
    context.watch(
        context.spawn(
            AllocatorAlarm.create(
                settings,
                state,
                health,
                // Publish the event on a new thread, because the allocator's failure may have
                // stopped the threads of its own API client.
                event ->
                    Threads.start(
                        "herald-alarm", () -> KubernetesConnection.publish(kubernetes, event))),
            "allocator-alarm"));
    ActorRef<AllocatorCommand> allocator = context.spawn(AllocatorRelay.create(), "allocator");
    context.watch(allocator);
    return allocator;
  }

  private static WriteFault toEntry(WriteProblem problem) {
    return new WriteFault(
        problem.kind() == WriteProblem.Kind.REFUSED, problem.message(), problem.fix());
  }

  public static AllocatorSettings allocatorSettings(Settings settings) {
    Settings.Services services = settings.services();
    return new AllocatorSettings(
        settings.node().name(),
        settings.node().namespace(),
        Optional.of(services.loadBalancerClass()).filter(name -> !name.isEmpty()),
        services.ignoreExcludeLabel(),
        services.honourExcludeLabelStrictly(),
        services.followPods(),
        settings.nodeRules().moveOnCordon(),
        QUARANTINE,
        new SpreadSettings(
            settings.spread().enabled(),
            Set.copyOf(settings.spread().pools()),
            Set.copyOf(settings.virtualMacs().pools()),
            settings.nodeRules().silentNodeTimeout()));
  }

  private static KubernetesApi open(KubernetesSettings settings, ApiTraffic traffic) {
    try {
      KubernetesConnection connection = KubernetesConnection.open(settings);
      return traffic.observe(
          connection, connection::timeSinceLastResponse, connection::writeProblem);
    } catch (IOException e) {
      throw new UncheckedIOException("herald.kubernetes: " + e.getMessage(), e);
    }
  }

  public static KubernetesSettings kubernetesSettings(Settings settings) {
    Settings.Allocator lease = settings.allocator();
    KubernetesSettings kubernetes =
        KubernetesSettings.of(settings.node().namespace(), settings.node().name())
            .withConfigMap(settings.services().configMap())
            .withLease(
                new KubernetesSettings.LeaseSettings(
                    lease.leaseName(),
                    settings.node().name(),
                    lease.leaseDuration(),
                    lease.leaseRetryPeriod(),
                    lease.leaseDuration().minus(lease.leaseRenewDeadline())));
    String kubeconfig = settings.kubernetes().kubeconfig();
    return kubeconfig.isEmpty() ? kubernetes : kubernetes.withKubeconfig(Path.of(kubeconfig));
  }
}
