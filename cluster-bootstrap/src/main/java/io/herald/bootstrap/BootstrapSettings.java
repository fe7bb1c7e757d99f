package io.herald.bootstrap;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The settings with which a speaker forms and secures the Akka cluster. The speaker reads and
 * validates them, and has their defaults.
 *
 * @param namespace the namespace in which Herald runs
 */
public record BootstrapSettings(
    String namespace,
    Network network,
    Discovery discovery,
    Cluster cluster,
    Encryption encryption) {

  /**
   * The addresses and ports of this speaker.
   *
   * @param host the address at which other speakers reach this one; never empty
   * @param bindHost the address to listen on; never empty
   * @param meshPort the TCP port for Akka's remoting, and the UDP port for heartbeats
   * @param managementPort the HTTP port
   */
  public record Network(String host, String bindHost, int meshPort, int managementPort) {}

  /**
   * The address of a speaker's management port. The host is a name, or an IP address without
   * brackets.
   */
  public record ContactPoint(String host, int port) {}

  /** How speakers find each other. */
  public record Discovery(
      Method method, List<ContactPoint> contactPoints, String podLabelSelector) {
    /**
     * Where the addresses of the speakers come from: their pods in the Kubernetes API, or a fixed
     * list.
     */
    public enum Method {
      KUBERNETES,
      LIST;

      public String label() {
        return name().toLowerCase(Locale.ROOT);
      }
    }
  }

  /**
   * The timeouts for forming, joining and leaving the Akka cluster.
   *
   * @param stateFolder the directory in which the speaker saves the plan and its keys for a
   *     restart; empty for none
   */
  public record Cluster(
      Duration stableMargin,
      Duration missingNodeGrace,
      Duration unreachableAfter,
      Duration removeAfter,
      Duration removeSilentAfter,
      Duration mergeAfter,
      Duration nonMemberCheckInterval,
      Duration leaveTimeout,
      String stateFolder) {}

  /**
   * The name of the Secret and the path of the directory from which the speakers read their shared
   * key. If both are empty, they do not encrypt.
   */
  public record Encryption(String secret, String folder) {

    public boolean isOn() {
      return !secret.isEmpty() || !folder.isEmpty();
    }
  }
}
