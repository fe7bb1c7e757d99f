package io.herald.configuration;

import io.herald.configuration.Timers.Times;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication;
import io.herald.model.config.BgpPeer.Neighbor;
import io.herald.model.config.BgpPeer.RemoteAs;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.time.Duration;
import java.util.Optional;

/**
 * Parses and validates the custom resource BGPPeer, whose versions v1beta1 and v1beta2 have the
 * same fields. In an object from an API server, {@code peerPort: 0} means port 179 in both
 * versions, because the server keeps this default of v1beta1 when it converts an object.
 */
final class PeerReader {

  static final long MAX_ASN = 0xffffffffL;
  private static final int MAX_PORT = 16_384;
  private static final long MAX_CONNECT_SECONDS = 65_535;

  private PeerReader() {}

  static BgpPeer peer(ResourceSource source, Fields spec) {
    if (!spec.has("myASN")) {
      spec.problem("myASN", "is missing", "give the AS number of the nodes");
    }
    long myAsn = spec.number("myASN", 1, MAX_ASN).orElse(1L);
    RemoteAs remoteAs = remoteAs(spec);
    boolean multiHop = spec.flag("ebgpMultiHop").orElse(false);
    if (multiHop && remoteAs.equals(new RemoteAs.Fixed(myAsn))) {
      spec.problem("ebgpMultiHop", "is for peers of another AS", "remove it");
    } else if (multiHop && remoteAs == RemoteAs.Dynamic.INTERNAL) {
      spec.warning("ebgpMultiHop", "has no effect for peers of the same AS", "remove it");
    }
    if (spec.flag("disableMP").orElse(false)) {
      spec.warning("disableMP", "is deprecated and has no effect", "remove it");
    }
    Times times = Timers.times(spec, Optional.empty());
    return new BgpPeer(
        source.ref().name(),
        myAsn,
        remoteAs,
        spec.number("localASN", 1, MAX_ASN),
        neighbor(spec),
        AddressReader.address(spec, "sourceAddress"),
        port(source, spec),
        times.hold(),
        times.keepalive(),
        connectTime(spec),
        AddressReader.address(spec, "routerID"),
        SelectorReader.distinct(spec, "nodeSelectors"),
        authentication(source, spec),
        nonEmpty(spec, "bfdProfile"),
        spec.flag("enableGracefulRestart").orElse(false),
        multiHop,
        nonEmpty(spec, "vrf").orElse(""),
        spec.flag("dualStackAddressFamily").orElse(false));
  }

  private static Optional<String> nonEmpty(Fields fields, String field) {
    return fields.text(field).map(String::strip).filter(text -> !text.isEmpty());
  }

  private static RemoteAs remoteAs(Fields spec) {
    Optional<Long> given = spec.number("peerASN", 0, MAX_ASN);
    boolean isUnreadable = given.isEmpty() && spec.has("peerASN");
    Optional<Long> number = given.filter(asn -> asn != 0);
    Optional<String> dynamic = nonEmpty(spec, "dynamicASN");
    if (!isUnreadable && number.isPresent() == dynamic.isPresent()) {
      spec.problem(
          "peerASN",
          number.isPresent()
              ? "cannot be used with dynamicASN"
              : "is missing, and dynamicASN is missing too",
          "give exactly one of the two");
    }
    if (dynamic.isEmpty()) {
      return new RemoteAs.Fixed(number.orElse(0L));
    }
    return switch (dynamic.get()) {
      case "internal" -> RemoteAs.Dynamic.INTERNAL;
      case "external" -> RemoteAs.Dynamic.EXTERNAL;
      default -> {
        spec.problem(
            "dynamicASN",
            "unknown value \"" + Value.shorten(dynamic.get()) + "\"",
            "give internal or external");
        yield RemoteAs.Dynamic.EXTERNAL;
      }
    };
  }

  private static Neighbor neighbor(Fields spec) {
    Optional<String> address = nonEmpty(spec, "peerAddress");
    Optional<String> link = nonEmpty(spec, "interface");
    if (address.isPresent() == link.isPresent()) {
      spec.problem(
          "peerAddress",
          address.isPresent()
              ? "cannot be used with interface"
              : "is missing, and interface is missing too",
          "give exactly one of the two");
    }
    Optional<IpAddress> read = AddressReader.address(spec, "peerAddress");
    return link.isPresent()
        ? new Neighbor.Through(link.get())
        : new Neighbor.At(read.orElse(IpAddress.first(IpFamily.IPV4)));
  }

  private static int port(ResourceSource source, Fields spec) {
    boolean zeroRefused =
        source.asWritten() && !source.ref().apiVersion().equals("metallb.io/v1beta1");
    int port = spec.number("peerPort", zeroRefused ? 1 : 0, MAX_PORT).orElse(0L).intValue();
    return port == 0 ? BgpPeer.DEFAULT_PORT : port;
  }

  private static Optional<Duration> connectTime(Fields spec) {
    Optional<Duration> time = Timers.duration(spec, "connectTime");
    if (time.isPresent()
        && (time.get().toSeconds() < 1
            || time.get().compareTo(Duration.ofSeconds(MAX_CONNECT_SECONDS)) > 0
            || time.get().getNano() != 0)) {
      spec.problem(
          "connectTime", "is not 1 s to 65535 s in whole seconds", "give a time such as 10s");
    }
    return time;
  }

  private static Optional<Authentication> authentication(ResourceSource source, Fields spec) {
    Optional<String> password = spec.text("password").filter(text -> !text.isEmpty());
    Optional<Fields> reference = spec.map("passwordSecret");
    Optional<String> secret = reference.flatMap(fields -> nonEmpty(fields, "name"));
    reference.ifPresent(fields -> checkSecret(source, fields, secret));
    if (password.isPresent() && secret.isPresent()) {
      spec.problem("password", "cannot be used with passwordSecret", "give one of the two");
    }
    return secret.isPresent()
        ? secret.map(Authentication.Secret::new)
        : password.map(Authentication.Password::new);
  }

  private static void checkSecret(
      ResourceSource source, Fields reference, Optional<String> secret) {
    String own = source.ref().namespace();
    Optional<String> namespace = nonEmpty(reference, "namespace");
    if (secret.isPresent() && namespace.isPresent() && !namespace.get().equals(own)) {
      reference.problem(
          "namespace",
          "the Secret is in namespace \"" + Value.shorten(namespace.get()) + "\"",
          "put it in namespace " + own);
    }
    reference.reportUnknown(source.asWritten());
  }
}
