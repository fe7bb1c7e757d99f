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
