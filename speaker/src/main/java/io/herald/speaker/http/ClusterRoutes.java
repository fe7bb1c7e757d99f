package io.herald.speaker.http;

import akka.actor.ExtendedActorSystem;
import akka.cluster.Cluster;
import akka.http.javadsl.server.AllDirectives;
import akka.http.javadsl.server.Route;
import akka.management.cluster.javadsl.ClusterHttpManagementRoutes;
import akka.management.javadsl.ManagementRouteProvider;
import akka.management.javadsl.ManagementRouteProviderSettings;

/**
 * Serves Akka Management's read-only routes under {@code /cluster}, such as the list of members, to
 * users on the node and to clients with the token. Akka creates this class by reflection, because
 * {@code herald-akka.conf} names it in place of Akka's own unprotected route provider.
 */
public final class ClusterRoutes extends AllDirectives implements ManagementRouteProvider {
  private final Access access;
  private final Cluster cluster;

  public ClusterRoutes(ExtendedActorSystem system) {
    access = new Access(RoutesSetup.of(system).keys());
    cluster = Cluster.get(system);
  }

  @Override
  public Route routes(ManagementRouteProviderSettings settings) {
    Route routes = ClusterHttpManagementRoutes.readOnly(cluster);
    return pathPrefixTest("cluster", () -> access.guardedUnlessLocal(() -> routes));
  }
}
