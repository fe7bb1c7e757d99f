package io.herald.model.json;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonIOException;
import com.google.gson.ReflectionAccessFilter.FilterResult;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Configures Gson to use reflection only on Herald's records and enums, and to refuse other
 * classes. The native build registers those records and enums for reflection, so any JSON that
 * Herald can write on a JVM is the same in the native executable.
 */
public final class RestrictedGson {

  private RestrictedGson() {}

  /** Returns a builder for a Gson that writes records, enums, collections, maps and scalars. */
  public static GsonBuilder builder() {
    return new GsonBuilder()
        .addReflectionAccessFilter(
            type ->
                type.isInterface() || isRegistered(type)
                    ? FilterResult.INDECISIVE
                    : FilterResult.BLOCK_ALL)
        .registerTypeAdapterFactory(new UnfilteredTypes());
  }

  /** Returns whether a class is one of Herald's records or enums. */
  public static boolean isRegistered(Class<?> type) {
    return type.getName().startsWith("io.herald.")
        && (type.isRecord() || Enum.class.isAssignableFrom(type));
  }

  /**
   * Handles enums, collections and maps, on which Gson uses reflection without asking its filter.
   */
  private static final class UnfilteredTypes implements TypeAdapterFactory {
    @Override
    public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> token) {
      Class<?> type = token.getRawType();
      if (Enum.class.isAssignableFrom(type) && !isRegistered(type)) {
        throw new JsonIOException(type + " is not one of Herald's enums");
      }
      return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)
          ? new ContainerWriter<T>(gson.getAdapter(Object.class)).nullSafe()
          : null;
    }
  }

  /** Writes a collection or a map of any class. Gson's own adapters look for its constructor. */
  private static final class ContainerWriter<T> extends TypeAdapter<T> {
    private final TypeAdapter<Object> elements;

    ContainerWriter(TypeAdapter<Object> elements) {
      this.elements = elements;
    }

    @Override
    public void write(JsonWriter out, T container) throws IOException {
      if (container instanceof Map<?, ?> map) {
        out.beginObject();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          elements.write(out.name(String.valueOf(entry.getKey())), entry.getValue());
        }
        out.endObject();
      } else {
        out.beginArray();
        for (Object element : (Collection<?>) container) {
          elements.write(out, element);
        }
        out.endArray();
      }
    }

    @Override
    public T read(JsonReader in) {
      throw new JsonIOException("cannot read a collection or map; use Records.read");
    }
  }
}
