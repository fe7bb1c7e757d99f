package io.herald.bootstrap.internals;

import akka.Version;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.cluster.UniqueAddress;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/** Calls the methods that Akka declares private in Scala, and checks Akka's version. */
public final class AkkaInternals {
  private static final Logger log = LoggerFactory.getLogger(AkkaInternals.class);

  /** Change this only after checking every class of this package against the new version. */
  private static final String CHECKED_VERSION = "2.8.5";

  private AkkaInternals() {}

  /** Throws unless this package was checked against the version of Akka that is running. */
  public static void requireCheckedVersion() {
    requireCheckedVersion(Version.current());
  }

  static void requireCheckedVersion(String version) {
    if (!version.equals(CHECKED_VERSION)) {
      throw reportBroken("the version is " + CHECKED_VERSION + " (found " + version + ")");
    }
  }

  /**
   * Returns a snapshot of the members that each member has marked unreachable. Akka's public state
   * omits the observer. Akka Management reads the same private view.
   */
  public static Function<UniqueAddress, Set<UniqueAddress>> unreachableByObserver(Cluster cluster) {
    var reachability = cluster.readView().reachability();
    return observer -> CollectionConverters.asJava(reachability.allUnreachableFrom(observer));
  }

  /** Describes the actors that are still running. */
  public static String actorTree(ActorSystem<?> system) {
    return ((ExtendedActorSystem) Adapter.toClassic(system)).printTree();
  }

  /** Returns the exception to throw. It is logged too, because Akka hides many stream failures. */
  static IllegalStateException reportBroken(String assumption) {
    var failure =
        new IllegalStateException("an assumption about Akka does not hold: " + assumption);
    log.error("a workaround for Akka has failed", failure);
    return failure;
  }
}
