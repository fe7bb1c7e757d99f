package io.herald.kubernetes.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.herald.model.json.RestrictedGson;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Selects the fields to parse from a JSON stream. Other fields are skipped and use no memory. */
public final class Selection {

  public static final Selection ALL = new Selection(Map.of(), true);

  /**
   * A wildcard for the end of a path, as in {@code "metadata annotations *"}. It keeps the names of
   * that object's unselected fields, with null values, until the parsed object has 64 fields. This
   * reveals misspelled annotations without storing their values.
   */
  public static final String OTHER_NAMES = "*";

  private static final int MAX_OTHER_NAMES = 64;

  private static final TypeAdapter<JsonElement> TREE =
      RestrictedGson.builder().create().getAdapter(JsonElement.class);

  private final Map<String, Selection> fields;
  private final boolean all;

  /** The number of fields or items that are kept of the selected object or list. */
  private final int limit;

  private Selection(Map<String, Selection> fields, boolean all) {
    this(fields, all, Integer.MAX_VALUE);
  }

  private Selection(Map<String, Selection> fields, boolean all, int limit) {
    this.limit = limit;
    this.fields = fields;
    this.all = all;
  }

  /**
   * Returns a selection of the given fields, each with all its content.
   *
   * @param paths field names joined by spaces, outermost first, such as {@code "spec ports name"}.
   *     Where a field is a list, the rest of the path applies to each item
   */
  public static Selection of(String... paths) {
    Selection selection = new Selection(new LinkedHashMap<>(), false);
    for (String path : paths) {
      selection = selection.with(path.split(" ", -1), 0);
    }
    return selection;
  }

  public Selection and(String... paths) {
    Selection selection = this;
    for (String path : paths) {
      selection = selection.with(path.split(" ", -1), 0);
    }
    return selection;
  }

  public Selection and(Selection other) {
    if (all || other.all) {
      return all ? this : other;
    }
    Map<String, Selection> more = new LinkedHashMap<>(fields);
    other.fields.forEach((name, below) -> more.merge(name, below, Selection::and));
    return new Selection(more, false, Math.min(limit, other.limit));
  }

  /**
   * Returns a selection that keeps only the first {@code count} fields or items of the JSON objects
   * or lists at {@code paths}. A single object with a hundred thousand labels would otherwise need
   * tens of megabytes while it is parsed.
   */
  public Selection withLimit(int count, String... paths) {
    Selection selection = this;
    for (String path : paths) {
      selection = selection.limited(count, path.split(" ", -1), 0);
    }
    return selection;
  }

  private Selection limited(int count, String[] path, int depth) {
    if (depth == path.length) {
      return new Selection(fields, all, count);
    }
    Map<String, Selection> more = new LinkedHashMap<>(fields);
    Selection below = Objects.requireNonNull(fields.get(path[depth]), "the path is not selected");
    more.put(path[depth], below.limited(count, path, depth + 1));
    return new Selection(more, false, limit);
  }

  /**
   * Returns a selection that applies this one to the value of {@code field} in an enclosing object.
   */
  Selection under(String field) {
    return new Selection(Map.of(field, this), false);
  }

  private Selection with(String[] path, int depth) {
    if (all || depth == path.length) {
      return ALL;
    }
    Map<String, Selection> more = new LinkedHashMap<>(fields);
    Selection below = more.getOrDefault(path[depth], new Selection(Map.of(), false));
    more.put(path[depth], below.with(path, depth + 1));
    return new Selection(more, false, limit);
  }

  private @Nullable Selection field(String name) {
    return all ? ALL : fields.get(name);
  }

  JsonElement read(JsonReader in) throws IOException {
    JsonToken next = all && limit == Integer.MAX_VALUE ? JsonToken.NULL : in.peek();
    return switch (next) {
      case BEGIN_OBJECT -> object(in);
      case BEGIN_ARRAY -> list(in);
      default -> TREE.read(in);
    };
  }

  private JsonObject object(JsonReader in) throws IOException {
    JsonObject object = new JsonObject();
    in.beginObject();
    while (in.hasNext()) {
      String name = in.nextName();
      Selection below = object.size() < limit ? field(name) : null;
      if (below == null) {
        in.skipValue();
        if (fields.containsKey(OTHER_NAMES) && object.size() < MAX_OTHER_NAMES) {
          object.add(name, JsonNull.INSTANCE);
        }
      } else {
        object.add(name, below.read(in));
      }
    }
    in.endObject();
    return object;
  }

  private JsonArray list(JsonReader in) throws IOException {
    JsonArray list = new JsonArray();
    in.beginArray();
    while (in.hasNext()) {
      if (list.size() < limit) {
        list.add((all ? ALL : this).read(in));
      } else {
        in.skipValue();
      }
    }
    in.endArray();
    return list;
  }
}
