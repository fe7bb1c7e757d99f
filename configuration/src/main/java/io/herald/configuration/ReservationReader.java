package io.herald.configuration;

import io.herald.model.config.AddressPool;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.net.IpAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads a pool's annotation {@code herald.io/reservations}. A wrong entry is reported and ignored,
 * and the pool and the other entries stay in effect.
 */
final class ReservationReader {
  private static final String FIELD = "metadata.annotations." + AddressPool.RESERVATIONS;
  private static final String NAME = "[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?";
  private static final Pattern SERVICE = Pattern.compile(NAME + "/" + NAME);
  private static final String FORM =
      "write ADDRESS=NAMESPACE/NAME, such as 192.0.2.10=shop/web, and separate the entries by commas";

  private record Mistake(String what, String fix) {}

  private ReservationReader() {}

  static Map<IpAddress, String> read(
      ResourceSource source, AddressPool pool, Consumer<ConfigurationProblem> problems) {
    Map<IpAddress, String> reservations = new HashMap<>();
    List<ConfigurationProblem> found = new ArrayList<>();
    for (String line : source.reservations().split("[,\\n]", -1)) {
      String entry = line.strip();
      if (!entry.isEmpty()) {
        add(entry, pool, reservations)
            .map(
                mistake ->
                    ConfigurationProblem.refused(
                        source.ref(),
                        FIELD,
                        "\"%s\" %s, and is ignored".formatted(Value.shorten(entry), mistake.what()),
                        mistake.fix()))
            .ifPresent(found::add);
      }
    }
    found.stream().limit(Problems.MAX_PROBLEMS).forEach(problems);
    return reservations;
  }

  /** Adds an entry to the reservations, or returns what is wrong with it. */
  private static Optional<Mistake> add(
      String entry, AddressPool pool, Map<IpAddress, String> reservations) {
    String[] sides = entry.split("=", -1);
    Optional<IpAddress> address = IpAddress.tryParse(sides[0].strip());
    if (sides.length != 2 || address.isEmpty() || !SERVICE.matcher(sides[1].strip()).matches()) {
      return Optional.of(new Mistake("is not an address and a Service", FORM));
    }
    if (!pool.contains(address.get())) {
      return Optional.of(
          new Mistake(
              "names an address that this pool does not give out",
              "reserve an address of spec.addresses, or annotate the pool that has this one"));
    }
    String service = sides[1].strip();
    return Optional.ofNullable(reservations.putIfAbsent(address.get(), service))
        .filter(first -> !first.equals(service))
        .map(
            first ->
                new Mistake(
                    "names an address that is reserved for " + first,
                    "remove one of the two entries"));
  }
}
