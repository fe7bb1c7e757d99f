package io.herald.bootstrap.downing;

import akka.actor.ActorSystem;
import akka.actor.setup.Setup;
import io.herald.bootstrap.merge.ClusterView;

/** The argument of the downing provider, which Akka creates by reflection. */
public final class DowningSetup extends Setup {
  private final ClusterView cluster;

  public DowningSetup(ClusterView cluster) {
    this.cluster = cluster;
  }

  /** Returns an empty view if {@code system} was not started by a speaker. */
  static ClusterView clusterView(ActorSystem system) {
    return system
        .settings()
        .setup()
        .get(DowningSetup.class)
        .map(setup -> setup.cluster)
        .orElseGet(ClusterView::new);
  }
}
