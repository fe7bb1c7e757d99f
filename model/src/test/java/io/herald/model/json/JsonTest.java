package io.herald.model.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {

  @Test
  void object_everyKindOfValue_isWrittenWithItsTypeAndInOrder() {
    JsonObject object =
        Json.object(
            Json.field("text", "a \"b\"\n"),
            Json.field("number", 4_000_000_000L),
            Json.field("flag", true),
            Json.field("none", null),
            Json.field("list", List.of(1, "two")),
            Json.field("object", Json.object(Json.field("other", List.of()))));

    assertThat(object)
        .hasToString(
            """
            {"text":"a \\"b\\"\\n","number":4000000000,"flag":true,"none":null,\
            "list":[1,"two"],"object":{"other":[]}}""");
  }

  @Test
  void read_unexpectedType_returnsNothing() {
    JsonObject object = Json.parse("{\"a\":[1,{\"b\":2}],\"n\":\"many\",\"c\":null}");

    assertThat(Json.text(object, "a")).isEmpty();
    assertThat(Json.texts(object, "a")).containsExactly("1");
    assertThat(Json.objects(object, "a")).hasSize(1);
    assertThat(Json.number(object, "n")).isZero();
    assertThat(Json.child(object, "c").isEmpty()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{", "<html>"})
  void parse_notAnObject_fails(String text) {
    assertThatThrownBy(() -> Json.parse(text)).isInstanceOf(JsonParseException.class);
  }

  @Test
  void read_path_descendsThroughObjectsOnly() {
    JsonObject object = Json.parse("{'a':{'b':{'c':7,'none':null},'list':[{'c':7}]}}");

    assertThat(Json.number(object, "a", "b", "c")).isEqualTo(7);
    assertThat(Json.has(object, "a", "b", "c")).isTrue();
    assertThat(Json.has(object, "a", "b", "none")).isFalse();
    assertThat(Json.has(object, "a", "b", "c", "d")).isFalse();
    assertThat(Json.has(object, "a", "list", "c")).isFalse();
  }

  @Test
  void toMap_andBack_keepsIntegersAndNulls() {
    String text = "{\"a\":{\"n\":7,\"x\":0.5,\"none\":null},\"list\":[{\"b\":true}]}";

    assertThat(Json.object(Json.toMap(Json.parse(text)))).hasToString(text);
  }
}
