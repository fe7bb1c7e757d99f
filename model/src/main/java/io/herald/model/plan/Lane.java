package io.herald.model.plan;

/**
 * A lane is the Akka shard of one speaker process: its announcers are the entities in it. The uid
 * makes a restarted speaker a new lane.
 *
 * @param id {@code host:port#uid} of the cluster member
 */
public record Lane(String id) implements Comparable<Lane> {

  public String hostPort() {
    return id.substring(0, id.lastIndexOf('#'));
  }

  /** The host of the cluster member: an address literal, without brackets. */
  public String host() {
    String host = id.substring(0, id.lastIndexOf(':'));
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  public int port() {
    return Integer.parseInt(id.substring(id.lastIndexOf(':') + 1, id.lastIndexOf('#')));
  }

  @Override
  public int compareTo(Lane other) {
    return id.compareTo(other.id);
  }

  @Override
  public String toString() {
    return id;
  }
}
