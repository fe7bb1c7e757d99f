package io.herald.bootstrap.merge;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.herald.model.json.Json;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The JSON format in which speakers exchange a {@link ClusterSummary}. */
public final class SummaryFormat {
  private static final Pattern SHARD = Pattern.compile("[^\\s#@/]+:\\d{1,5}#-?\\d{1,19}");

  private SummaryFormat() {}

  public static JsonObject write(ClusterSummary summary) {
    JsonObject json = new JsonObject();
    summary.identity().ifPresent(id -> json.addProperty("identity", id.toString()));
    json.add("members", Json.array(summary.members(), member -> member));
    if (!summary.joining().isEmpty()) {
      json.add("joining", Json.array(summary.joining(), member -> member));
    }
    return json;
  }

  public static ClusterSummary read(String json) {
    try {
      JsonObject summary = Json.parse(json);
      return new ClusterSummary(
          Optional.of(Json.text(summary, "identity"))
              .filter(identity -> !identity.isEmpty())
              .map(UUID::fromString),
          memberIds(summary, "members"),
          memberIds(summary, "joining"));
    } catch (JsonParseException | IllegalArgumentException e) {
      throw new IllegalArgumentException("not a cluster summary: " + e.getMessage(), e);
    }
  }

  private static Set<String> memberIds(JsonObject summary, String name) {
    return Json.texts(summary, name).stream()
        .map(SummaryFormat::memberId)
        .collect(Collectors.toSet());
  }

  /**
   * Returns {@code text} if it is a member ID of the form {@code host:port#number}, and throws
   * otherwise. IDs from another speaker are validated because this speaker may connect to them.
   */
  private static String memberId(String text) {
    if (!SHARD.matcher(text).matches()) {
      throw new IllegalArgumentException("\"" + text + "\" is not a member address");
    }
    return text;
  }
}
