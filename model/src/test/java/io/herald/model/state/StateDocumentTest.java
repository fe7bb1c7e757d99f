package io.herald.model.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.json.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StateDocumentTest {

  @Test
  void read_missingSections_areAbsentIfOptionalAndOtherwiseEmpty() {
    StateDocument document = StateDocument.read(Json.object());

    assertThat(document.problems()).isEmpty();
    assertThat(document.bgp()).isEmpty();
    assertThat(document.spread()).isEmpty();
    assertThat(document.allocator().pools()).isEmpty();
    assertThat(document.speaker().version()).isEmpty();
  }

  @Test
  void read_emptyOrWronglyTypedOptionalSections_arePresent() {
    StateDocument document = StateDocument.read(Json.object(Map.of("bgp", Map.of(), "spread", 7)));

    assertThat(document.bgp()).contains(new StateDocument.Bgp("", List.of()));
    assertThat(document.spread()).contains(new StateDocument.Spread("", List.of()));
  }
}
