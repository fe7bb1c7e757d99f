package io.herald.commands.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class TreeWriterTest {

  @Test
  void stringsThatLookLikeOtherTypes_areQuoted() {
    List<String> texts = List.of("y", "1e3", "65535:65281", "true", "0x10", "", "null");

    assertThat(TreeWriter.yaml(texts).lines())
        .allMatch(line -> line.matches("- ([\"']).*\\1"), "quoted");
    assertThat(TreeWriter.yaml(Map.of("kind", "IPAddressPool"))).isEqualTo("kind: IPAddressPool\n");
  }

  @Property(tries = 300)
  void everyString_survivesARoundTrip(@ForAll String text) throws Exception {
    // An unpaired surrogate is not a valid character.
    String clean = text.replaceAll("[\\ud800-\\udfff]", "");
    String yaml = TreeWriter.yaml(Map.of("kind", "A", "metadata", Map.of("name", clean)));

    assertThat(DocumentReader.read("x", yaml).get(0).name()).isEqualTo(clean);
  }
}
