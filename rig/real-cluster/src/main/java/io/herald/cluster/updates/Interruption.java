package io.herald.cluster.updates;

import io.herald.cluster.RealCluster;
import io.herald.lab.network.Sleep;
import java.time.Duration;

/** What happens to the speakers. */
enum Interruption {
  ROLLOUT("are replaced one by one"),
  CRASHES("crash one after the other, 17 s apart"),
  DELETED("are deleted all at once"),
  DELETED_WITH_KEY("are deleted with their key"),
  DELETED_FOR_LONG("are deleted all at once, and the next ones come 80 s later"),
  STANDSTILL("one stands still for a minute"),
  /** The node's connections are lost with it. New ones must find another node. */
  REBOOT("one is killed, and its node reboots a second later"),
  /** A baseline for comparison. It comes last, because it leaves the setting changed. */
  WITHOUT_STAND_IN("are replaced one by one, with the stand-in turned off");

  private static final Duration BETWEEN_CRASHES = Duration.ofSeconds(17);
  private static final Duration STILL = Duration.ofMinutes(1);

  /** Simulates an image pull, or overloaded nodes. */
  private static final Duration LATE = Duration.ofSeconds(80);

  private static final String TAINT = "example.com/late=true:NoSchedule";

  private final String text;

  Interruption(String text) {
    this.text = text;
  }

  /** Returns the rest of a sentence that begins with "the speakers". */
  String text() {
    return text;
  }

  /** Prepares the cluster before the clients connect. */
  void prepare(RealCluster cluster) {
    if (this == WITHOUT_STAND_IN) {
      herald(cluster, "set env daemonset/speaker HERALD_ANNOUNCING_STAND_IN=false");
    }
    awaitSpeakers(cluster);
  }

  /**
   * Returns when every speaker is ready again.
   *
   * @param address an address that clients use
   */
  void happen(RealCluster cluster, String address) {
    switch (this) {
      case ROLLOUT, WITHOUT_STAND_IN -> herald(cluster, "rollout restart daemonset/speaker");
      case CRASHES -> {
        for (var node : cluster.nodes()) {
          cluster.machine(node).killSpeaker();
          Sleep.during(BETWEEN_CRASHES);
        }
      }
      case DELETED -> herald(cluster, "delete pods --all");
      case DELETED_WITH_KEY -> {
        herald(cluster, "delete secret herald-speakers");
        herald(cluster, "delete pods --all");
      }
      case DELETED_FOR_LONG -> {
        herald(cluster, "taint nodes --all " + TAINT);
        herald(cluster, "delete pods --all --wait=false");
        Sleep.during(LATE);
        herald(cluster, "taint nodes --all " + TAINT + "-");
        // Until its status is updated, the DaemonSet counts as complete even without any pod.
        herald(cluster, "wait daemonset/speaker --timeout=240s --for=" + allReady(cluster));
      }
      case STANDSTILL -> {
        var owner = cluster.answerers().await(address, STILL);
        cluster.machine(owner).pauseSpeaker();
        Sleep.during(STILL);
        owner.resume();
      }
      case REBOOT -> {
        var owner = cluster.answerers().await(address, STILL);
        cluster.machine(owner).killSpeaker();
        Sleep.during(Duration.ofSeconds(1));
        owner.powerOff();
        owner.powerOn();
      }
    }
    awaitSpeakers(cluster);
  }

  private static String allReady(RealCluster cluster) {
    return "jsonpath={.status.numberReady}=" + cluster.nodes().size();
  }

  private static void awaitSpeakers(RealCluster cluster) {
    herald(cluster, "rollout status daemonset/speaker --timeout=240s");
  }

  private static void herald(RealCluster cluster, String command) {
    cluster.kubectl(("-n herald-system " + command).split(" ")).orThrow("kubectl " + command);
  }
}
