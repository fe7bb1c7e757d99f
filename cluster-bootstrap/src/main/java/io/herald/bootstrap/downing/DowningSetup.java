package io.herald.bootstrap.downing;

import akka.actor.ActorSystem;
import akka.actor.setup.Setup;
import io.herald.bootstrap.merge.ClusterView;

/**
 * Passes the speaker's {@link ClusterView} to {@link SurvivorDowningProvider}. Akka creates that
 * provider by reflection, so it cannot get the view as a constructor argument.
 */
public final class DowningSetup extends Setup {
  private final ClusterView cluster;

  public DowningSetup(ClusterView cluster) {
    this.cluster = cluster;
  }

  /**
   * Returns the {@link ClusterView} that the speaker attached to {@code system}, or an empty one if
   * the actor system was not started by a speaker, as in some tests.
   */
  static ClusterView clusterView(ActorSystem system) {
    return system
        .settings()
        .setup()
        .get(DowningSetup.class)
        .map(setup -> setup.cluster)
        .orElseGet(ClusterView::new);
  }
}
