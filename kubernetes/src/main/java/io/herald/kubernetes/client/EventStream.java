package io.herald.kubernetes.client;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.herald.model.json.Json;
import java.io.IOException;
import java.util.Optional;
import okhttp3.Response;

/** Reads the events in the response to a watch request, one at a time. Not thread-safe. */
public final class EventStream implements AutoCloseable {

  private final Response response;
  private final JsonReader in;
  private final Selection selection;

  /** A watch event such as {@code ADDED}. For {@code ERROR}, the object is a Status. */
  public record Event(String type, JsonObject object) {}

  EventStream(Response response, Selection selection) {
    this.response = response;
    this.selection = selection.and("code", "message", "details").under("object").and("type");
    in = new JsonReader(response.body().charStream());
    // Use Gson's lenient mode, because the stream consists of several top-level JSON values.
    in.setStrictness(Strictness.LENIENT);
  }

  /**
   * Waits for the next event, and returns empty if the server has ended the watch.
   *
   * @throws IOException if the connection broke or was idle for too long
   */
  public Optional<Event> next() throws IOException {
    if (in.peek() == JsonToken.END_DOCUMENT) {
      return Optional.empty();
    }
    JsonElement event = selection.read(in);
    if (event instanceof JsonObject object && object.get("object") instanceof JsonObject what) {
      return Optional.of(new Event(Json.text(object, "type"), what));
    }
    throw new IOException("the watch returned something that is not an event");
  }

  @Override
  public void close() {
    response.close();
  }
}
