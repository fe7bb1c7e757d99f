package io.herald.lab.invariants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InvariantsTest {
  private static ObjectNode service(String name, String key, String ingress) {
    return Json.read(
        "{'metadata': {'name': '%s', 'annotations': {'metallb.io/allow-shared-ip': '%s'}}, 'status': {'loadBalancer': {'ingress': [%s]}}}"
            .formatted(name, key, ingress)
            .replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource({
    "MODIFIED, '', '', true",
    "MODIFIED, k, other, true",
    "MODIFIED, k, k, false",
    "DELETED, '', '', false"
  })
  void addressOfAnotherService_isAViolation_unlessItIsSharedOrFree(
      String event, String first, String second, boolean violation) {
    var owners = new AddressOwners();
    owners.onChange("ADDED", service("a", first, "{'ip': '10.0.0.1'}"));
    owners.onChange(event, service("a", first, "{'ip': '10.0.0.1'}"));
    owners.onChange("ADDED", service("b", second, ""));

    owners.onChange("MODIFIED", service("b", second, "{'ip': '10.0.0.1'}"));

    assertThat(catchThrowable(() -> Invariants.verify(List.of())) != null).isEqualTo(violation);
  }

  /** Each list consists of entries {@code service=n}, where n is the last byte of the address. */
  @ParameterizedTest
  @CsvSource({
    "a=1 b=2, a=1 b=2, false",
    "a=1 b=2, a=1 b=1, true",
    "a=1 b=2, a=2 b=2, true",
    "a=1 b=2, a=2 b=1, false",
    "a=1, a=1 b=1, true",
    "a=1, b=1 a=1, true",
    "a=1, b=1, false",
    "c=3, a=1 b=1, true",
    "a=1 b=1, a=1 b=1, false"
  })
  void duplicateInAFreshList_isAViolation_unlessItWasCheckedBefore(
      String before, String after, boolean violation) {
    var owners = new AddressOwners();
    list(owners, before);
    Invariants.verify(List.of("got the address"));
    // The first attempt to list fails.
    owners.beginList();
    list(owners, after);

    assertThat(catchThrowable(() -> Invariants.verify(List.of())) != null).isEqualTo(violation);
  }

  private static void list(AddressOwners owners, String services) {
    owners.beginList();
    for (var item : services.split(" ")) {
      var parts = item.split("=");
      owners.onChange("ADDED", service(parts[0], "", "{'ip': '10.0.0." + parts[1] + "'}"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0, false, 1, false",
    "1, false, 2, false",
    "15, false, 16, false",
    "16, false, 16, true",
    "16, true, 1, false"
  })
  void severalAnswerers_areAViolation_ifTheyLastWithoutAPartition(
      int contestedQueries, boolean partitioned, int queries, boolean violation) {
    var asked = new AtomicInteger();

    var found =
        OneAnswerer.violations(
            List.of("10.0.0.1"),
            (addresses, period) ->
                asked.incrementAndGet() <= contestedQueries
                    ? Map.of("10.0.0.1", List.of("n1", "n2"))
                    : Map.of(),
            () -> partitioned);

    assertThat(found).hasSize(violation ? 1 : 0);
    assertThat(asked).hasValue(queries);
  }

  @Test
  void loggedError_isReportedOnce_whenItsLineIsComplete_unlessItIsExpected(@TempDir Path folder)
      throws IOException {
    var errors = new LoggedErrors();
    String text = "\"level\":\"error\" wanted\n\"level\":\"warn\" grün\n\"level\":\"error\" sur";
    Path log = Files.writeString(folder.resolve("log"), text);
    errors.read("n1", log);
    Invariants.verify(List.of("wanted"));

    errors.read("n1", Files.writeString(log, text + "prise\n"));

    assertThatThrownBy(() -> Invariants.verify(List.of()))
        .hasMessageContainingAll("(1)", "surprise");
  }
}
