package io.herald.lab.apiserver.resources;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SelectorsTest {
  private static final ObjectNode POD =
      Json.read(
          "{metadata: {name: p, namespace: n, labels: {app: web, tier: front}}, spec: {nodeName: x}}");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "app=web | true",
        "app==web,tier!=back | true",
        "app!=web | false",
        "app in (web, db) | true",
        "app notin (web,db),tier | false",
        "missing notin (a) | true",
        "missing!=a | true",
        "missing | false",
        "!missing | true",
        "!app | false",
        "app in (db),tier=front | false"
      })
  void labels_selected_match(String selector, boolean matches) {
    assertThat(Selectors.of(selector, "").test(POD)).isEqualTo(matches);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "metadata.name=p | true",
        "metadata.name!=p | false",
        "spec.nodeName=x,status.phase!=Failed | true",
        "metadata.namespace=other | false"
      })
  void fields_selected_match(String selector, boolean matches) {
    assertThat(Selectors.of("", selector).test(POD)).isEqualTo(matches);
  }
}
