package io.herald.model.plan;

/**
 * The ID of a speaker's membership in the Akka cluster. It is also the ID of the shard that holds
 * that speaker's announcers. The ID contains the UID of the actor system, so a speaker gets a new
 * one whenever it restarts or rejoins.
 *
 * @param id the text {@code host:port#uid}, such as {@code 192.168.1.13:7946#42}
 */
public record MemberId(String id) implements Comparable<MemberId> {

  public String hostPort() {
    return id.substring(0, id.lastIndexOf('#'));
  }

  /** Returns the IP address of the cluster member, without the brackets around an IPv6 address. */
  public String host() {
    String host = id.substring(0, id.lastIndexOf(':'));
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  public int port() {
    return Integer.parseInt(id.substring(id.lastIndexOf(':') + 1, id.lastIndexOf('#')));
  }

  @Override
  public int compareTo(MemberId other) {
    return id.compareTo(other.id);
  }

  @Override
  public String toString() {
    return id;
  }
}
