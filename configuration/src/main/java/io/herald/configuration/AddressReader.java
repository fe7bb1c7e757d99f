package io.herald.configuration;

import io.herald.configuration.ConfigurationRules.Entry;
import io.herald.model.config.ConfigurationProblem.Severity;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.net.SpecialAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Parses and validates the address ranges of pools and the IP addresses in BGP peers. */
final class AddressReader {

  private AddressReader() {}

  private static final String VARIABLE_FIX =
      "substitute the variable first, for example with envsubst";
  private static final String FIELD = "addresses";
  private static final String RANGE_FIX =
      "give a CIDR such as 192.168.10.0/24 or a range such as 192.168.10.5-192.168.10.9";

  /**
   * Parses the {@code addresses} field of a pool. Addresses that no host can have, such as
   * 127.0.0.1, are reported and left out, but do not make the pool invalid.
   *
   * @param entries receives each range with its origin, so that the caller can find overlapping
   *     pools
   */
  static List<IpRange> ranges(ObjectRef object, String pool, Fields fields, List<Entry> entries) {
    List<String> texts =
        fields.requiredTexts(FIELD, "list CIDRs such as 192.168.10.0/24 or ranges start-end");
    List<IpRange> ranges = new ArrayList<>();
    for (int i = 0; i < texts.size(); i++) {
      String text = texts.get(i).strip();
      try {
        for (IpRange range : usable(fields, i, text, IpRange.parse(text))) {
          entries.add(new Entry(object, pool, fields.path(FIELD) + "[" + i + "]", range));
          ranges.add(range);
        }
      } catch (IllegalArgumentException e) {
        fields.itemProblem(FIELD, i, reason(text, e), fix(text));
      }
    }
    return ranges;
  }

  private static String fix(String text) {
    return IpAddress.tryParse(text)
        .map(address -> "for a single address write " + text + "/" + address.family().bits())
        .orElse(isVariable(text) ? VARIABLE_FIX : RANGE_FIX);
  }

  private static boolean isVariable(String text) {
    return text.contains("${");
  }

  private static String reason(String text, IllegalArgumentException e) {
    String hint = Value.nonAsciiHint(text);
    return quoted(text) + (hint.isEmpty() ? ": " + e.getMessage() : " is not a range" + hint);
  }

  /**
   * Returns one entry of a pool's {@code addresses} without the addresses that no host can have,
   * such as loopback and multicast addresses. Reports an error if nothing is left. Reports a
   * warning if a part is left out, as for {@code 0.0.0.0/0}, or if the whole entry is reserved for
   * a special purpose.
   */
  private static List<IpRange> usable(Fields pool, int index, String text, IpRange range) {
    List<IpRange> usable = SpecialAddresses.withoutUnusable(range);
    Optional<SpecialAddresses> special = SpecialAddresses.ofAll(range);
    if (usable.isEmpty()) {
      String meaning = special.map(SpecialAddresses::meaning).orElse("has no address for a host");
      pool.itemProblem(
          Severity.REFUSED,
          FIELD,
          index,
          quoted(text) + " " + meaning + "; no Service can have it",
          "remove it, and give addresses of the nodes' network that nothing else uses");
    } else if (special.isPresent()) {
      pool.itemProblem(
          Severity.WARNING,
          FIELD,
          index,
          quoted(text) + " " + special.get().meaning(),
          "give addresses of the nodes' network, unless that network really uses these");
    } else if (!usable.equals(List.of(range))) {
      pool.itemProblem(
          Severity.WARNING,
          FIELD,
          index,
          quoted(text) + " includes addresses that no host can have; they are left out",
          "give the addresses of the nodes' network that nothing else uses");
    }
    return usable;
  }

  private static String quoted(String text) {
    return "\"" + Value.shorten(text) + "\"";
  }

  static Optional<IpAddress> address(Fields fields, String field) {
    Optional<String> text = fields.text(field).map(String::strip).filter(t -> !t.isEmpty());
    Optional<IpAddress> address = text.flatMap(IpAddress::tryParse);
    if (text.isPresent() && address.isEmpty()) {
      fields.problem(
          field,
          quoted(text.get()) + " is not an IP address" + Value.nonAsciiHint(text.get()),
          isVariable(text.get()) ? VARIABLE_FIX : "give an address such as 10.0.0.1");
    }
    return address;
  }
}
