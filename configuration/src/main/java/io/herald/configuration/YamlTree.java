package io.herald.configuration;

import io.herald.model.config.ConfigurationProblem.Severity;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
 * Parses YAML 1.1 into a {@link Value} tree. A duplicate key is an error. Aliases and merge keys
 * ({@code <<}) work, but the depth and the number of values are limited, because aliases can expand
 * a small text to billions of values.
 */
final class YamlTree {

  private static final int MAX_DEPTH = 20;
  private static final int MAX_VALUES = 200_000;
  private static final Map<Tag, Value.Form> FORMS =
      Map.of(Tag.STR, Value.Form.STRING, Tag.INT, Value.Form.INTEGER, Tag.BOOL, Value.Form.BOOLEAN);

  private static final String TOO_LARGE = "is nested too deeply, or its aliases (*) expand too far";

  private final Problems problems;
  private int values;

  private YamlTree(Problems problems) {
    this.problems = problems;
  }

  /**
   * Parses the first non-empty YAML document in the text, as MetalLB does, and warns if there are
   * more. Returns a {@link Value.Null} if the text is empty or has a syntax error.
   */
  static Value parse(String text, Problems problems) {
    String clean = TextDecoder.withoutMarks(text);
    try {
      Iterator<Node> documents = yaml().composeAll(new StringReader(clean)).iterator();
      while (documents.hasNext()) {
        Node root = documents.next();
        if (!root.getTag().equals(Tag.NULL)) {
          Value value = new YamlTree(problems).convert(root, "", 0);
          warnOfRest(documents, problems);
          return value;
        }
      }
    } catch (TooLargeException e) {
      problems.add("", TOO_LARGE, "write the values out");
    } catch (RuntimeException e) {
      problems.add(
          "", "is not YAML: " + describe(e, clean), "check the indentation and the quotes");
    }
    return new Value.Null(1);
  }

  /**
   * Warns that the YAML documents after the first one are ignored. Empty documents, such as the one
   * after a trailing {@code ---}, cause no warning.
   */
  private static void warnOfRest(Iterator<Node> rest, Problems problems) {
    String fix = "put everything into the first one";
    try {
      while (rest.hasNext()) {
        Node next = rest.next();
        if (!next.getTag().equals(Tag.NULL)) {
          int line = next.getStartMark().getLine() + 1;
          problems.add(Severity.WARNING, "", line, "the second document is ignored", fix);
          return;
        }
      }
    } catch (RuntimeException e) {
      // Report a syntax error after the first document only as a warning, because that part of the
      // text is not used.
      problems.add(Severity.WARNING, "", "what follows the first document is ignored", fix);
    }
  }

  private static Yaml yaml() {
    LoaderOptions options = new LoaderOptions();
    options.setNestingDepthLimit(MAX_DEPTH);
    options.setMaxAliasesForCollections(MAX_VALUES);
    DumperOptions unused = new DumperOptions();
    return new Yaml(new SafeConstructor(options), new Representer(unused), unused, options);
  }

  private static String describe(RuntimeException thrown, String text) {
    YamlError flaw = YamlError.of(thrown, text);
    return flaw.line() == 0
        ? flaw.problem()
        : "line %d, column %d: %s".formatted(flaw.line(), flaw.column(), flaw.problem());
  }

  private Value convert(Node node, String path, int depth) {
    if (depth > MAX_DEPTH || ++values > MAX_VALUES) {
      throw new TooLargeException();
    }
    int line = node.getStartMark() == null ? 0 : node.getStartMark().getLine() + 1;
    if (node instanceof MappingNode mapping) {
      return new Value.Mapping(entries(mapping, path, depth), line);
    }
    if (node instanceof SequenceNode sequence) {
      List<Value> items = new ArrayList<>();
      for (Node item : sequence.getValue()) {
        items.add(convert(item, path + "[" + items.size() + "]", depth + 1));
      }
      return new Value.Sequence(items, line);
    }
    return scalar((ScalarNode) node, line);
  }

  private static Value scalar(ScalarNode node, int line) {
    Tag tag = node.getTag();
    String text = node.getValue();
    if (tag.equals(Tag.NULL)) {
      return new Value.Null(line);
    }
    // Keep the scalar's original text along with its type. For example, YAML reads a pool's name
    // "no" as a boolean if it has no quotes, and the name must not become "false".
    return new Value.Scalar(text, FORMS.getOrDefault(tag, Value.Form.OTHER), line);
  }

  private Map<String, Value> entries(MappingNode node, String path, int depth) {
    Map<String, Value> own = new LinkedHashMap<>();
    Map<String, Value> merged = new LinkedHashMap<>();
    for (NodeTuple tuple : node.getValue()) {
      String key = key(tuple.getKeyNode(), path);
      if (key == null) {
        continue;
      }
      String field = path.isEmpty() ? key : path + "." + key;
      if (tuple.getKeyNode().getTag().equals(Tag.MERGE)) {
        merge(convert(tuple.getValueNode(), field, depth + 1), field, merged);
        continue;
      }
      Value first = own.get(key);
      Value value = convert(tuple.getValueNode(), field, depth + 1);
      if (first != null) {
        int line = tuple.getKeyNode().getStartMark().getLine() + 1;
        problems.add(
            Severity.ERROR,
            field,
            line,
            "key \"" + key + "\" appears twice in the same map",
            "remove one of the two");
      } else {
        own.put(key, value);
      }
    }
    merged.forEach(own::putIfAbsent);
    return own;
  }

  private @Nullable String key(Node node, String path) {
    if (node instanceof ScalarNode scalar) {
      return scalar.getValue();
    }
    int line = node.getStartMark().getLine() + 1;
    problems.add(
        Severity.ERROR, path, line, "a key that is a list or a map", "use a string as the key");
    return null;
  }

  private void merge(Value value, String field, Map<String, Value> into) {
    List<Value> sources = value instanceof Value.Sequence list ? list.items() : List.of(value);
    for (Value source : sources) {
      if (source instanceof Value.Mapping mapping) {
        mapping.entries().forEach(into::putIfAbsent);
      } else {
        problems.add(
            Severity.ERROR, field, value.line(), "can only merge maps", "write the keys out");
      }
    }
  }

  /**
   * Thrown to stop parsing when the YAML is nested too deeply or its aliases expand to too many
   * values.
   */
  private static final class TooLargeException extends RuntimeException {
    TooLargeException() {
      super("too large", null, false, false);
    }
  }
}
