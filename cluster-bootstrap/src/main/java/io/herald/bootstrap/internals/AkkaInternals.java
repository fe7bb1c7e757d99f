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

/**
 * Calls methods that Akka declares private in Scala but that Java can reach, and checks that Akka
 * has the version for which this is known to work.
 */
public final class AkkaInternals {
  private static final Logger log = LoggerFactory.getLogger(AkkaInternals.class);

  /**
   * The only Akka version with which a speaker starts. Before changing it, compare every class of
   * this package with the source of the new version, because they depend on Akka's internals.
   */
  private static final String CHECKED_VERSION = "2.8.5";

  private AkkaInternals() {}

  /**
   * Throws an {@link IllegalStateException} unless Akka has the version against which the
   * workarounds in this package were checked.
   */
  public static void requireCheckedVersion() {
    requireCheckedVersion(Version.current());
  }

  static void requireCheckedVersion(String version) {
    if (!version.equals(CHECKED_VERSION)) {
      throw reportBroken("the version is " + CHECKED_VERSION + " (found " + version + ")");
    }
  }

  /**
   * Returns a function from each member to the members that it has marked unreachable, as of this
   * call. Akka's public cluster state says only who is unreachable, and not who reported it. Akka
   * Management uses the same private API.
   */
  public static Function<UniqueAddress, Set<UniqueAddress>> unreachableByObserver(Cluster cluster) {
    var reachability = cluster.readView().reachability();
    return observer -> CollectionConverters.asJava(reachability.allUnreachableFrom(observer));
  }

  /**
   * Returns the tree of running actors as text, which shows the actors that keep a system from
   * terminating.
   */
  public static String actorTree(ActorSystem<?> system) {
    return ((ExtendedActorSystem) Adapter.toClassic(system)).printTree();
  }

  /**
   * Logs that an assumption about Akka's internals does not hold, and returns an exception for the
   * caller to throw. Throwing alone is not enough, because Akka does not log many failures inside
   * streams.
   */
  static IllegalStateException reportBroken(String assumption) {
    var failure =
        new IllegalStateException("an assumption about Akka does not hold: " + assumption);
    log.error("a workaround for Akka has failed", failure);
    return failure;
  }
}
