package io.herald.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.herald.configuration.TextDecoder.NoTextException;
import io.herald.model.meta.ObjectRef;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextDecoderTest {

  private static final String TEXT = "name: Büro 🖧\r\naddresses: [10.0.0.0/24]\r\n";

  private static byte[] saved(String text, String charset) {
    return text.getBytes(Charset.forName(charset));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void unicode_withAByteOrderMark_isRead(String charset) throws Exception {
    assertThat(TextDecoder.decode(saved("\uFEFF" + TEXT, charset))).isEqualTo(TEXT);
    assertThat(TextDecoder.decode(saved("\uFEFF", charset))).isEmpty();
  }

  @Test
  void shortTexts_areText() throws Exception {
    assertThat(TextDecoder.decode(new byte[0])).isEmpty();
    assertThat(TextDecoder.decode(saved("a", "UTF-8"))).isEqualTo("a");
    assertThat(TextDecoder.decode(saved(TEXT, "UTF-8"))).isEqualTo(TEXT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE", "X-UTF-32LE-BOM"})
  void otherUnicode_isRefusedWithTheCause(String charset) {
    assertThatThrownBy(() -> TextDecoder.decode(saved("a: 1\r\n", charset)))
        .hasMessageStartingWith(
            "line 1: is not UTF-8, or UTF-16 with a byte order mark: there is a zero byte");
  }

  @Test
  void truncatedUtf16_isRefusedWithThePosition() {
    byte[] whole = saved("\uFEFFa: 1\r\nbc", "UTF-16LE");

    assertThatThrownBy(() -> TextDecoder.decode(Arrays.copyOf(whole, whole.length - 1)))
        .hasMessage("line 2: is not UTF-16LE text: there is an invalid character in column 2");
  }

  /** {@code cat} produces such text from files that each begin with a byte order mark. */
  @Test
  void byteOrderMarksWithinTheText_atTheBeginningOfALine_areRemoved() throws Exception {
    assertThat(TextDecoder.decode(saved("\uFEFFa: 1\n---\n\uFEFFb: 2\n", "UTF-8")))
        .isEqualTo("a: 1\n---\nb: 2\n");
  }

  @Test
  void legacyCodePage_isRefusedWithThePosition() {
    assertThatThrownBy(() -> TextDecoder.decode(saved("a: 1\r\nname: Büro\r\n", "windows-1252")))
        .isInstanceOf(NoTextException.class)
        .hasMessage("line 2: is not UTF-8 text: there is an invalid character in column 8");
    assertThatThrownBy(() -> TextDecoder.decode(saved("ü", "windows-1252")))
        .hasMessage("line 1: is not UTF-8 text: there is an invalid character in column 1");
  }

  /**
   * {@code kubectl create configmap --from-file} stores content that is not UTF-8 as binary data.
   */
  @Test
  void binaryDataOfAConfigMap_isReadWhenItIsText() {
    ObjectRef ref = ConfigMapReaderTest.REF;
    String text = "address-pools: [{name: büro, protocol: layer2, addresses: [10.0.0.0/24]}]";
    String readable = base64(text, StandardCharsets.UTF_16);
    String legacy = base64(text, StandardCharsets.ISO_8859_1);

    assertThat(
            ConfigMapReader.read(ConfigMapSource.of(ref, Optional.empty(), Optional.of(readable)))
                .configuration()
                .map(all -> all.pools())
                .orElseThrow())
        .singleElement()
        .satisfies(pool -> assertThat(pool.name()).isEqualTo("büro"));
    assertThat(
            ConfigMapReader.read(ConfigMapSource.of(ref, Optional.empty(), Optional.of(legacy)))
                .problems())
        .singleElement()
        .asString()
        .contains(
            "binaryData.config: line 1: is not UTF-8 text: there is an invalid character in column 25")
        .endsWith("; save the file as UTF-8 and create the ConfigMap again");
  }

  private static String base64(String text, Charset charset) {
    return Base64.getEncoder().encodeToString(text.getBytes(charset));
  }
}
