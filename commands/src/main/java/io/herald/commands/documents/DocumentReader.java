package io.herald.commands.documents;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.herald.configuration.TextDecoder;
import io.herald.configuration.TextDecoder.NoTextException;
import io.herald.configuration.YamlError;
import io.herald.model.json.Json;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/**
 * Parses a YAML or JSON text into Kubernetes objects, as {@code kubectl} does. The text can have
 * several YAML documents, and each item of a list ({@code kind: List}) becomes a document of its
 * own. A duplicate key is an error.
 */
public final class DocumentReader {

  private static final int MAX_DEPTH = 100;

  /**
   * How many values the expansion of YAML aliases ({@code *name}) may add. Without a limit, a small
   * file could expand until the memory runs out.
   */
  private static final int MAX_ALIASED_VALUES = 100_000;

  private static final int MAX_CODE_POINTS = 512 << 20;
  private static final Set<String> TRUE = Set.of("true", "yes", "on", "y");

  /**
   * The kinds besides the configuration whose fields can have problems, and so need line numbers.
   */
  private static final Set<String> CHECKED_KINDS = Set.of("Service", "Namespace", "Node");

  private final String source;
  private final long valueLimit;
  private long values;

  private DocumentReader(String source, long valueLimit) {
    this.source = source;
    this.valueLimit = valueLimit;
  }

  /** Decodes a file in UTF-8 or UTF-16. {@code source} names the file in messages. */
  public static String decode(String source, byte[] content) throws DocumentException {
    try {
      return TextDecoder.decode(content);
    } catch (NoTextException e) {
      throw new DocumentException(source, e.line(), e.problem() + "; save the file as UTF-8");
    }
  }

  /**
   * Reads the objects in a text. {@code source} names the file in messages.
   *
   * @throws DocumentException if the text is not YAML, or a document in it is not an object
   */
  public static List<Document> read(String source, String text) throws DocumentException {
    List<Document> documents = new ArrayList<>();
    // Limit the number of values to the text's length plus an allowance for YAML aliases. A text
    // without aliases has at most one value per character, so it never reaches the limit.
    DocumentReader reader = new DocumentReader(source, MAX_ALIASED_VALUES + (long) text.length());
    try {
      for (Node root : yaml().composeAll(new StringReader(text))) {
        if (!root.getTag().equals(Tag.NULL)) {
          reader.add(root, documents, 0);
        }
      }
    } catch (RuntimeException e) {
      YamlError flaw = YamlError.of(e, text);
      throw new DocumentException(source, flaw.line(), "is not YAML: " + flaw.problem());
    }
    return documents;
  }

  private static Yaml yaml() {
    LoaderOptions options = new LoaderOptions();
    options.setNestingDepthLimit(MAX_DEPTH);
    options.setMaxAliasesForCollections(MAX_ALIASED_VALUES);
    options.setCodePointLimit(MAX_CODE_POINTS);
    DumperOptions unused = new DumperOptions();
    return new Yaml(new SafeConstructor(options), new Representer(unused), unused, options);
  }

  private void add(Node node, List<Document> documents, int depth) throws DocumentException {
    count(node, depth);
    if (!(node instanceof MappingNode mapping)) {
      throw new DocumentException(source, line(node), "is not an object: give a map with kind");
    }
    Node items = value(mapping, "items");
    String kind = value(mapping, "kind") instanceof ScalarNode scalar ? scalar.getValue() : "";
    if (kind.endsWith("List") && items instanceof SequenceNode list) {
      for (Node item : list.getValue()) {
        add(item, documents, depth + 1);
      }
      return;
    }
    JsonObject content = (JsonObject) convert(node, 0);
    Map<String, Integer> lines = new HashMap<>(Map.of("", line(node)));
    if (Documents.isConfiguration(Json.text(content, "apiVersion"), kind)
        || CHECKED_KINDS.contains(kind)) {
      recordLines(node, "", lines);
    }
    documents.add(new Document(source, content, Map.copyOf(lines), true));
  }

  private static @Nullable Node value(MappingNode mapping, String key) {
    return mapping.getValue().stream()
        .filter(t -> t.getKeyNode() instanceof ScalarNode name && name.getValue().equals(key))
        .map(NodeTuple::getValueNode)
        .findFirst()
        .orElse(null);
  }

  private static int line(Node node) {
    return node.getStartMark() == null ? 0 : node.getStartMark().getLine() + 1;
  }

  /**
   * Records the line of each field. The paths are interned, because thousands of Services have the
   * same ones.
   */
  private static void recordLines(Node node, String path, Map<String, Integer> lines) {
    if (node instanceof MappingNode mapping) {
      for (NodeTuple tuple : mapping.getValue()) {
        if (tuple.getKeyNode() instanceof ScalarNode key
            && !key.getValue().equals("managedFields")) {
          String field = path.isEmpty() ? key.getValue() : path + "." + key.getValue();
          lines.put(field.intern(), line(key));
          if (tuple.getValueNode() instanceof ScalarNode text
              && text.getScalarStyle() == DumperOptions.ScalarStyle.LITERAL) {
            lines.put(field + "|", line(text));
          }
          recordLines(tuple.getValueNode(), field, lines);
        }
      }
    } else if (node instanceof SequenceNode sequence) {
      for (int i = 0; i < sequence.getValue().size(); i++) {
        String field = path + "[" + i + "]";
        lines.put(field.intern(), line(sequence.getValue().get(i)));
        recordLines(sequence.getValue().get(i), field, lines);
      }
    }
  }

  private void count(Node node, int depth) throws DocumentException {
    if (depth > MAX_DEPTH || ++values > valueLimit) {
      throw new DocumentException(
          source, line(node), "is nested too deeply, or its aliases (*) expand too far");
    }
  }

  private JsonElement convert(Node node, int depth) throws DocumentException {
    count(node, depth);
    if (node instanceof MappingNode mapping) {
      return object(mapping, depth);
    }
    if (node instanceof SequenceNode sequence) {
      JsonArray array = new JsonArray();
      for (Node item : sequence.getValue()) {
        array.add(convert(item, depth + 1));
      }
      return array;
    }
    return scalar((ScalarNode) node);
  }

  private JsonObject object(MappingNode mapping, int depth) throws DocumentException {
    JsonObject own = new JsonObject();
    JsonObject merged = new JsonObject();
    for (NodeTuple tuple : mapping.getValue()) {
      if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
        throw new DocumentException(source, line(tuple.getKeyNode()), "a key is a list or a map");
      }
      JsonElement value = convert(tuple.getValueNode(), depth + 1);
      if (key.getTag().equals(Tag.MERGE)) {
        merge(value, merged);
      } else if (own.has(key.getValue())) {
        boolean startsObject = depth == 0 && Set.of("apiVersion", "kind").contains(key.getValue());
        throw new DocumentException(
            source,
            line(key),
            "key \"%s\" appears twice in the same map; %s"
                .formatted(
                    key.getValue(),
                    startsObject
                        ? "add a line with --- between two objects"
                        : "remove one of the two"));
      } else {
        own.add(key.getValue(), value);
      }
    }
    merge(own, merged);
    return merged;
  }

  private static void merge(JsonElement from, JsonObject into) {
    if (from instanceof JsonObject object) {
      object.asMap().forEach(into::add);
    } else if (from instanceof JsonArray array) {
      // Merge a list of maps (<<: [*a, *b]) from last to first, because in YAML the first map takes
      // precedence.
      for (int i = array.size() - 1; i >= 0; i--) {
        merge(array.get(i), into);
      }
    }
  }

  private static JsonElement scalar(ScalarNode node) {
    Tag tag = node.getTag();
    String text = node.getValue();
    if (tag.equals(Tag.NULL)) {
      return JsonNull.INSTANCE;
    }
    if (tag.equals(Tag.BOOL)) {
      return new JsonPrimitive(TRUE.contains(text.toLowerCase(Locale.ROOT)));
    }
    if (tag.equals(Tag.INT) || tag.equals(Tag.FLOAT)) {
      return number(text.replace("_", "")).map(JsonPrimitive::new).orElse(new JsonPrimitive(text));
    }
    return new JsonPrimitive(text);
  }

  /**
   * Parses a YAML number as kubectl does, so that {@code 80.0}, {@code 0x50} and {@code 0120} are
   * all 80. Returns empty for a text that kubectl sends as a string, such as {@code 1:20}.
   */
  private static Optional<Number> number(String text) {
    if (text.matches("[-+]?(0x\\p{XDigit}{1,15}|0[0-7]{0,20}|[1-9]\\d{0,17})")) {
      return Optional.of(Long.decode(text));
    }
    if (text.matches("[-+]?\\d{19,}")
        || !text.matches("[-+]?(\\d{1,30}(\\.\\d{0,30})?|\\.\\d{1,30})([eE][-+]?\\d{1,2})?")) {
      return Optional.empty();
    }
    double number = Double.parseDouble(text);
    if (number == Math.rint(number) && Math.abs(number) < Long.MAX_VALUE) {
      return Optional.of((long) number);
    }
    return Optional.of(number);
  }
}
