package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.stream.JsonReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SelectionTest {

  private static final Selection SOME =
      Selection.of("a", "b c", "d e.f/g").and(Selection.of("b x", "l p"));

  private static String read(Selection selection, String json) throws IOException {
    return selection
        .read(new JsonReader(new StringReader(json.replace('\'', '"'))))
        .toString()
        .replace('"', '\'');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'a':{'z':[1,{}]},'z':{'a':1}}          | {'a':{'z':[1,{}]}}",
        "{'b':{'c':1,'a':2,'x':true}}            | {'b':{'c':1,'x':true}}",
        "{'d':{'e.f/g':'v','e':{'f/g':'w'}}}     | {'d':{'e.f/g':'v'}}",
        "{'l':[{'p':1,'q':2},{'q':3},4,[{'p':5}]]} | {'l':[{'p':1},{},4,[{'p':5}]]}",
        "{'b':null,'d':'text','l':{}}            | {'b':null,'d':'text','l':{}}",
        "{}                                      | {}"
      })
  void read_keepsTheSelectedFieldsWhereverTheyAppear(String json, String kept) throws IOException {
    assertThat(read(SOME, json)).isEqualTo(kept);
    assertThat(read(Selection.ALL, json)).isEqualTo(json.strip());
  }

  @Test
  void read_truncatedText_isABrokenConnection() {
    assertThatThrownBy(() -> read(SOME, "{'z':{'a':[")).isInstanceOf(EOFException.class);
  }

  @Test
  void atMost_keepsTheFirstFieldsAndItems() throws IOException {
    Selection limited = Selection.of("a", "l p", "m").withLimit(2, "a", "l", "m").and("z");

    assertThat(
            read(
                limited,
                "{'a':{'x':[1,2,3],'y':2,'z':3},'l':[{'p':1},{'q':2},{'p':3}],'m':[1,2,3]}"))
        .isEqualTo("{'a':{'x':[1,2,3],'y':2},'l':[{'p':1},{}],'m':[1,2]}");
  }
}
