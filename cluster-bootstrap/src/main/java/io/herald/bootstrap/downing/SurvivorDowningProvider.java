package io.herald.bootstrap.downing;

import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.DowningProvider;
import io.herald.bootstrap.merge.ClusterView;
import java.time.Duration;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.DurationConverters;

/**
 * The Akka downing provider that starts the {@link Downing} actor, which removes unreachable
 * members as {@link DowningRule} decides. Unlike Akka's own provider, it never removes the last
 * surviving member. {@code herald-akka.conf} refers to this class by name.
 */
public final class SurvivorDowningProvider extends DowningProvider {
  private final DowningRule.Timeouts timeouts;
  private final ClusterView clusterView;
  private final Duration margin;

  public SurvivorDowningProvider(ActorSystem system) {
    var config = system.settings().config();
    this.timeouts =
        new DowningRule.Timeouts(
            config.getDuration("herald.cluster.remove-after"),
            config.getDuration("herald.cluster.remove-silent-after"));
    this.clusterView = DowningSetup.clusterView(system);
    this.margin = config.getDuration("akka.cluster.down-removal-margin");
  }

  @Override
  public FiniteDuration downRemovalMargin() {
    return DurationConverters.toScala(margin);
  }

  @Override
  public Option<Props> downingActorProps() {
    return Option.apply(
        Adapter.props(
            () -> Downing.create(timeouts, clusterView::allocators, clusterView::memberIds)));
  }
}
