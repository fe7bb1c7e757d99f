package io.herald.speaker.settings;

import io.herald.bootstrap.BootstrapSettings.ContactPoint;
import io.herald.model.net.Hosts;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;

/** Parses the setting {@code contact-points}. */
final class ContactPoints {

  private ContactPoints() {}

  /**
   * Parses the list setting {@code name}, whose entries are {@code host}, {@code host:port}, {@code
   * [IPv6]:port} or a bare IPv6 address. An invalid entry is skipped, and recorded as a problem in
   * {@code section}.
   */
  static List<ContactPoint> parse(Section section, String name, int defaultPort) {
    return section.texts(name).stream()
        .map(text -> parse(text, defaultPort).or(() -> unreadable(section, name, text)))
        .flatMap(Optional::stream)
        .distinct()
        .toList();
  }

  private static Optional<ContactPoint> parse(String text, int defaultPort) {
    boolean bareIpv6 = !text.startsWith("[") && text.indexOf(':') != text.lastIndexOf(':');
    try {
      var uri = new URI("contact://" + (bareIpv6 ? "[" + text + "]" : text)).parseServerAuthority();
      boolean plain = uri.getUserInfo() == null && uri.getPath().isEmpty();
      int port = uri.getPort() == -1 ? defaultPort : uri.getPort();
      if (uri.getHost() == null || !plain || port < 1 || port > 65_535) {
        return Optional.empty();
      }
      return Optional.of(new ContactPoint(Hosts.bare(uri.getHost()), port));
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }

  private static Optional<ContactPoint> unreadable(Section section, String name, String text) {
    section.problem(
        name, "\"" + text + "\" is not an address; write host, host:port or [IPv6]:port");
    return Optional.empty();
  }
}
