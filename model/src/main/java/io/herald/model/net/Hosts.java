package io.herald.model.net;

/** Adds and removes the brackets that URLs and Akka put around an IPv6 address. */
public final class Hosts {
  private Hosts() {}

  public static String inUrl(String host) {
    return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  public static String bare(String host) {
    return host.replaceAll("[\\[\\]]", "");
  }
}
