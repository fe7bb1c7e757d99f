package io.herald.commands.documents;

import io.herald.model.json.RestrictedGson;
import java.util.Collection;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/** Writes trees of maps, lists, strings, numbers and booleans as YAML or JSON. */
public final class TreeWriter {

  /**
   * Matches the control characters U+007F to U+009F. JSON allows them in strings, but this class
   * escapes them, because some terminals interpret them.
   */
  private static final Pattern CONTROLS = Pattern.compile("[\\x7F-\\x{9F}]");

  private TreeWriter() {}

  public static String yaml(Object tree) {
    return yaml(false).dump(tree);
  }

  /**
   * Formats each tree of maps, lists and scalars as a YAML document that begins with a {@code ---}
   * line.
   */
  public static String yamlDocuments(Collection<?> trees) {
    return yaml(true).dumpAll(trees.iterator());
  }

  /** Formats a tree of maps, lists and scalars as indented JSON with a trailing newline. */
  public static String json(Object tree) {
    String json =
        RestrictedGson.builder().setPrettyPrinting().disableHtmlEscaping().create().toJson(tree);
    return CONTROLS.matcher(json).replaceAll(TreeWriter::escaped) + "\n";
  }

  private static String escaped(MatchResult control) {
    return "\\\\u%04x".formatted((int) control.group().charAt(0));
  }

  private static Yaml yaml(boolean explicitStart) {
    DumperOptions options = new DumperOptions();
    options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
    options.setExplicitStart(explicitStart);
    options.setSplitLines(false);
    return new Yaml(new Quoting(options), options);
  }

  /**
   * Puts quotes around every string that a YAML parser might read as another type. SnakeYAML's own
   * rules are not enough, because kubectl also reads {@code y} as a boolean and {@code 1e3} as a
   * number.
   */
  private static final class Quoting extends Representer {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z][A-Za-z0-9/._-]+");

    Quoting(DumperOptions options) {
      super(options);
      // Write every string as text. By default, SnakeYAML writes a string that contains a control
      // character as base64.
      representers.put(String.class, text -> representScalar(Tag.STR, (String) text));
    }

    @Override
    protected Node representScalar(Tag tag, String value, DumperOptions.ScalarStyle style) {
      boolean quoted = tag.equals(Tag.STR) && !PLAIN.matcher(value).matches();
      return super.representScalar(
          tag, value, quoted ? DumperOptions.ScalarStyle.DOUBLE_QUOTED : style);
    }
  }
}
