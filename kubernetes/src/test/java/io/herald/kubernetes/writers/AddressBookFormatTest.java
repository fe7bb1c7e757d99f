package io.herald.kubernetes.writers;

import static io.herald.model.json.Json.field;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.AddressBook;
import io.herald.model.api.AddressClaim;
import io.herald.model.api.Move;
import io.herald.model.json.Json;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class AddressBookFormatTest {
  /** The values of the Secret in stored format 10. They must stay readable. */
  private static final String CLAIMS =
      "H4sIAAAAAAACA6tWSs5JzMwtVrKKrlYqTi0qy0xOVbJSKs7IL9BPSVLSUUpMSSlKLS5OBalQMrQ00jPQ"
          + "M9IzVIrVUSrOzAOrNTIwMtc1MNQ1MA0xNLAyAKEooMbszLwUoKyLZ3CAj6Ozq4tSrQ6GDeWpeKzQAZps"
          + "YGiVkmRhZUWKha4+riEg62JrAUi5NdjdAAAA";

  private static final String MOVES =
      "H4sIAAAAAAACA3WOQQoCMQxFr1Ky7pS0IGrO4UqZRULrRmYCbRFkmLubEQQFXeWThPf+ApPeSwO6LMAd"
          + "CBKm/YBxwN0pImEkxDN4uFad7CoWu1qwWQs3nS3PKpoftuGca2nthYN4TAFDChHG1f+G4zec33D5pIvr"
          + "qjdnLavbHh3/N3kzWOUsB6LNO65PNxwbBeAAAAA=";

  /** The value that stored format 11 adds. */
  private static final String FOREIGN =
      "H4sIAAAAAAACAw3KMQ6AIAwF0Lv82SBlwl7FMIhUZRFDEx0Id5f5vYajVMnnDV4bVOqbdw"
          + "FDr/LMn0RM2FKqoio6CmhxxhpnaICzljhFz0wIPfQf6gfagUwAAAA=";

  private static final IpAddress ONE = IpAddress.parse("192.0.2.1");
  private static final IpAddress TWO = IpAddress.parse("2001:db8::1");
  private static final Instant AT = Instant.parse("2027-01-05T10:00:00Z");
  private static final Move LATER = new Move("b", "", AT.plusSeconds(60), "nobody");
  private static final Move EARLIER = new Move("a", "b", AT, "b took over from a");
  private static final AddressBook BOOK =
      new AddressBook(
          Map.of(
              ServiceKey.parse("shop/web"),
                  new AddressClaim(List.of(ONE, TWO), AT, AddressClaim.Kind.DELETED),
              ServiceKey.parse("shop/db"),
                  new AddressClaim(List.of(ONE), AT, AddressClaim.Kind.DISPLACED)),
          Map.of(ONE, List.of(LATER, EARLIER), TWO, List.of(EARLIER)),
          Optional.empty());

  private static AddressBook read(String claims, String moves) {
    return AddressBookStore.parse(
        Json.object(
            field(
                "data",
                Json.object(field("claims.json.gz", claims), field("moves.json.gz", moves)))));
  }

  @Test
  void storedBytes_areRead() {
    assertThat(read(CLAIMS, MOVES)).isEqualTo(BOOK);
  }

  @Test
  void writtenBook_isReadBack() {
    assertThat(
            read(
                AddressBookFormat.writeClaims(BOOK.claims()),
                AddressBookFormat.writeMoves(BOOK.moves())))
        .isEqualTo(BOOK);
  }

  @Test
  void damagedPart_costsOnlyThatPart() {
    assertThat(read(CLAIMS.substring(0, 40), MOVES))
        .isEqualTo(new AddressBook(Map.of(), BOOK.moves(), Optional.empty()));
  }

  @Test
  void unreadableEntry_costsOnlyThatEntry() throws IOException {
    String claims =
        """
        {"claims": [
          {"service": "a/new-kind", "addresses": [], "since": "2027-01-05T10:00:00Z", "kind": "LENT"},
          {"service": "a/no-time", "addresses": ["192.0.2.9"], "kind": "DELETED"},
          {"service": "shop/db", "addresses": ["192.0.2.1"], "since": "2027-01-05T10:00:00Z", "kind": "DISPLACED"}]}
        """;
    var bytes = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(bytes)) {
      gzip.write(claims.getBytes(StandardCharsets.UTF_8));
    }

    AddressBook book = read(Base64.getEncoder().encodeToString(bytes.toByteArray()), MOVES);

    assertThat(book.claims()).containsOnlyKeys(ServiceKey.parse("shop/db"));
    assertThat(book.moves()).isEqualTo(BOOK.moves());
  }

  @Test
  void foreignAddresses_areReadFromStoredAndWrittenBytes_andNoneIsARecordToo() {
    var foreign = Map.of(ServiceKey.parse("shop/web"), List.of(ONE, TWO));

    assertThat(AddressBookFormat.readForeign(FOREIGN)).contains(foreign);
    assertThat(AddressBookFormat.readForeign(AddressBookFormat.writeForeign(foreign)))
        .contains(foreign);
    assertThat(AddressBookFormat.readForeign(AddressBookFormat.writeForeign(Map.of())))
        .contains(Map.of());
  }
}
