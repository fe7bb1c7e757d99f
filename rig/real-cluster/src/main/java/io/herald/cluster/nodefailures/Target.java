package io.herald.cluster.nodefailures;

import java.util.List;
import java.util.stream.Stream;

/** The Service addresses of the resource {@code web.yaml}. */
enum Target {
  CLUSTER_IPV4("Cluster, IPv4", "192.168.1.210"),
  CLUSTER_IPV6("Cluster, IPv6", "fd00:192:168:1::210"),
  LOCAL_IPV4("Local, IPv4", "192.168.1.211"),
  LOCAL_IPV6("Local, IPv6", "fd00:192:168:1::211");

  static final int WEB_PORT = 80;
  static final int ECHO_PORT = 7;

  private final String title;
  private final String address;

  Target(String title, String address) {
    this.title = title;
    this.address = address;
  }

  static List<String> addresses() {
    return Stream.of(values()).map(Target::address).toList();
  }

  /** Returns the target's traffic policy and IP family. */
  String title() {
    return title;
  }

  String address() {
    return address;
  }
}
