package io.herald.kubernetes.writers;

import static io.herald.model.json.Json.field;

import com.google.gson.JsonObject;
import io.herald.model.api.AddressClaim;
import io.herald.model.api.Move;
import io.herald.model.json.Json;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts the parts of an address book to and from the values of a Secret, which are compressed
 * JSON in base64. An unreadable part or entry is skipped, and costs nothing else.
 */
final class AddressBookFormat {
  private static final Logger log = LoggerFactory.getLogger(AddressBookFormat.class);

  static final String CLAIMS = "claims.json.gz";
  static final String MOVES = "moves.json.gz";
  static final String FOREIGN = "foreign.json.gz";

  /**
   * The most moves that are stored, so that the Secret stays below its limit of 1 MiB. Addresses
   * that moved together count as one.
   */
  static final int MAX_MOVES = 5000;

  private AddressBookFormat() {}

  static String writeClaims(Map<ServiceKey, AddressClaim> claims) {
    return pack(
        Json.object(
            field(
                "claims",
                Json.array(
                    new TreeMap<>(claims).entrySet(),
                    entry ->
                        Json.object(
                            field("service", entry.getKey().toString()),
                            field(
                                "addresses",
                                Json.array(entry.getValue().addresses(), IpAddress::toString)),
                            field("since", entry.getValue().since().toString()),
                            field("kind", entry.getValue().kind().name()))))));
  }

  static Map<ServiceKey, AddressClaim> readClaims(String value) {
    Map<ServiceKey, AddressClaim> claims = new HashMap<>();
    forEachEntry(
        value,
        "claims",
        claim ->
            claims.put(
                ServiceKey.parse(Json.text(claim, "service")),
                new AddressClaim(
                    addresses(claim),
                    Instant.parse(Json.text(claim, "since")),
                    AddressClaim.Kind.valueOf(Json.text(claim, "kind")))));
    return claims;
  }

  static String writeMoves(Map<IpAddress, List<Move>> moves) {
    Map<Move, TreeSet<IpAddress>> together = new HashMap<>();
    moves.forEach(
        (address, all) ->
            all.forEach(
                move -> together.computeIfAbsent(move, unused -> new TreeSet<>()).add(address)));
    List<Move> newest =
        together.keySet().stream()
            .sorted(Comparator.comparing(Move::at).reversed())
            .limit(MAX_MOVES)
            .toList();
    return pack(
        Json.object(
            field(
                "moves",
                Json.array(
                    newest,
                    move ->
                        Json.object(
                            field("at", move.at().toString()),
                            field("from", move.from()),
                            field("to", move.to()),
                            field("reason", move.reason()),
                            field(
                                "addresses",
                                Json.array(together.get(move), IpAddress::toString)))))));
  }

  static Map<IpAddress, List<Move>> readMoves(String value) {
    Map<IpAddress, List<Move>> moves = new HashMap<>();
    forEachEntry(
        value,
        "moves",
        stored -> {
          Move move =
              new Move(
                  Json.text(stored, "from"),
                  Json.text(stored, "to"),
                  Instant.parse(Json.text(stored, "at")),
                  Json.text(stored, "reason"));
          addresses(stored)
              .forEach(
                  address -> moves.computeIfAbsent(address, unused -> new ArrayList<>()).add(move));
        });
    return moves;
  }

  static String writeForeign(Map<ServiceKey, List<IpAddress>> foreign) {
    return pack(
        Json.object(
            field(
                "foreign",
                Json.array(
                    new TreeMap<>(foreign).entrySet(),
                    entry ->
                        Json.object(
                            field("service", entry.getKey().toString()),
                            field(
                                "addresses",
                                Json.array(entry.getValue(), IpAddress::toString)))))));
  }

  /** Reads the foreign addresses. The result is empty if the part is missing or unreadable. */
  static Optional<Map<ServiceKey, List<IpAddress>>> readForeign(String value) {
    Map<ServiceKey, List<IpAddress>> foreign = new HashMap<>();
    boolean isPresent =
        forEachEntry(
            value,
            "foreign",
            entry -> foreign.put(ServiceKey.parse(Json.text(entry, "service")), addresses(entry)));
    return isPresent ? Optional.of(foreign) : Optional.empty();
  }

  /** Passes each entry of a part to {@code reader}, and returns whether the part could be read. */
  private static boolean forEachEntry(String value, String part, Consumer<JsonObject> reader) {
    List<JsonObject> entries = new ArrayList<>();
    boolean isReadable =
        !value.isEmpty()
            && tryReading(part, () -> entries.addAll(Json.objects(unpack(value), part)));
    entries.forEach(entry -> tryReading("an entry of " + part, () -> reader.accept(entry)));
    return isReadable;
  }

  private static boolean tryReading(String what, Runnable reading) {
    try {
      reading.run();
      return true;
    } catch (RuntimeException e) {
      log.atWarn()
          .addKeyValue("skipped", what)
          .addKeyValue("reason", e)
          .log("a part of the address book is damaged");
      return false;
    }
  }

  private static List<IpAddress> addresses(JsonObject object) {
    return Json.texts(object, "addresses").stream().map(IpAddress::parse).toList();
  }

  private static String pack(JsonObject json) {
    var bytes = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(bytes)) {
      gzip.write(json.toString().getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private static JsonObject unpack(String value) {
    try (var gzip =
        new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(value)))) {
      return Json.parse(new String(gzip.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
