package io.herald.commands.bundle;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.net.IpAddress;
import io.herald.model.redaction.SecretText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes private data from the files of a bug report: passwords and tokens, values of environment
 * variables, other programs' annotations and e-mail addresses. From logs, it also removes the IP
 * addresses of hosts that are neither nodes nor Services. Objects are truncated at 100,000
 * characters.
 */
public final class Redaction {

  static final String LEFT_OUT = SecretText.REDACTED;

  static final int MAX_OBJECT_CHARACTERS = 100_000;

  /**
   * The fields that stay readable inside a map whose name suggests a secret. They only say where
   * the secret is stored, as {@code passwordSecret.name} does.
   */
  private static final Set<String> REFERENCE = Set.of("name", "namespace", "key", "kind", "path");

  /**
   * The name of the ConfigMap with extra FRR configuration. Its text is replaced by its length,
   * because passwords cannot be recognised reliably in it.
   */
  private static final String EXTRAS = "bgpextras";

  private static final Set<String> COMMAND = Set.of("command", "args");
  private static final Pattern EMAIL = Pattern.compile("(?<![\\w.+-])[\\w.+-]++@[\\w.-]++");
  private static final Pattern DOMAIN = Pattern.compile("[^.]++\\..*[A-Za-z]{2}\\.*");
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?<![\\w.])\\d{1,3}(?:\\.\\d{1,3}){3}(?![\\w.]*\\w)"
              + "|(?<![\\w.:])[0-9a-fA-F]{0,4}(?::[0-9a-fA-F]{0,4}){2,7}(?![\\w:])");
  private static final List<String> OURS =
      List.of("metallb.io/", "metallb.universe.tf/", "herald.io/");

  private final Set<IpAddress> known = new HashSet<>();

  /**
   * Records every IP address in this text as one that {@link #log} leaves in logs. Callers pass the
   * speakers' state and the Kubernetes objects, which contain the addresses of nodes and Services.
   */
  public void allowAddressesIn(String text) {
    ADDRESS
        .matcher(text)
        .results()
        .flatMap(match -> IpAddress.tryParse(match.group()).stream())
        .forEach(known::add);
  }

  public Map<String, Object> state(JsonObject state) {
    return new RedactedCopy(Integer.MAX_VALUE).fields(Json.toMap(state), false);
  }

  public Map<String, Object> object(JsonObject object) {
    Map<String, Object> copy =
        new RedactedCopy(MAX_OBJECT_CHARACTERS).fields(Json.toMap(object), false);
    if (Json.text(object, "metadata", "name").equals(EXTRAS)) {
      Json.toMap(Json.child(object, "data")).values().stream()
          .map(text -> "%s, %d characters".formatted(LEFT_OUT, text.toString().length()))
          .forEach(length -> copy.put("data", length));
    }
    return copy;
  }

  /** Returns the text with passwords and e-mail addresses redacted. */
  public String text(String text) {
    return EMAIL
        .matcher(SecretText.redact(text))
        .replaceAll(found -> Matcher.quoteReplacement(withoutEmail(found.group())));
  }

  private static String withoutEmail(String found) {
    return DOMAIN.matcher(found.substring(found.indexOf('@') + 1)).matches() ? LEFT_OUT : found;
  }

  /**
   * Returns a log with passwords, e-mail addresses and IP addresses redacted. Wildcard and loopback
   * addresses stay, and so do those that {@link #allowAddressesIn} has recorded.
   */
  public String log(String text) {
    return ADDRESS.matcher(text(text)).replaceAll(this::host);
  }

  private String host(MatchResult match) {
    boolean stays =
        IpAddress.tryParse(match.group())
            .map(address -> known.contains(address) || isWildcardOrLoopback(address))
            .orElse(true);
    return stays ? match.group() : LEFT_OUT;
  }

  private static boolean isWildcardOrLoopback(IpAddress address) {
    return Set.of("0.0.0.0", "127.0.0.1", "::", "::1").contains(address.toString());
  }

  /**
   * Makes a redacted copy of one JSON object, and truncates it after a given number of characters.
   */
  private final class RedactedCopy {

    private int remainingCharacters;

    RedactedCopy(int maxCharacters) {
      remainingCharacters = maxCharacters;
    }

    /**
     * Returns a redacted copy of a map.
     *
     * @param secret whether the map is inside a field whose name suggests a secret, in which case
     *     its values are redacted too
     */
    Map<String, Object> fields(Map<?, ?> map, boolean secret) {
      Map<String, Object> fields = new LinkedHashMap<>();
      for (Map.Entry<?, ?> field : map.entrySet()) {
        String name = field.getKey().toString();
        Object value = field.getValue();
        if (remainingCharacters <= 0) {
          fields.put("…", "too long");
          break;
        }
        remainingCharacters -= name.length();
        if (name.equals("annotations") && value instanceof Map<?, ?> annotations) {
          fields.put(name, fields(ours(annotations), secret));
        } else if (name.equals("binaryData")) {
          fields.put(name, LEFT_OUT);
        } else if (!name.equals("managedFields")) {
          boolean hidden = secret && !REFERENCE.contains(name) || SecretText.isSecret(name);
          fields.put(name, value(name, value, hidden));
        }
      }
      return fields;
    }

    private Map<String, Object> ours(Map<?, ?> annotations) {
      Map<String, Object> ours = new LinkedHashMap<>();
      annotations.forEach(
          (name, value) -> {
            if (OURS.stream().anyMatch(name.toString()::startsWith)) {
              ours.put(name.toString(), value);
            }
          });
      return ours;
    }

    private Object value(String name, Object value, boolean secret) {
      if (value instanceof Map<?, ?> map) {
        return fields(map, secret);
      }
      if (value instanceof Collection<?> list) {
        return items(name, list, secret);
      }
      if (secret && !(value instanceof Boolean)) {
        return LEFT_OUT;
      }
      return value instanceof String text ? text(shortened(text)) : value;
    }

    private String shortened(String text) {
      int kept = Math.min(text.length(), Math.max(0, remainingCharacters));
      remainingCharacters -= text.length();
      return kept == text.length()
          ? text
          : text.substring(0, kept) + "… (%d characters)".formatted(text.length());
    }

    private List<Object> items(String name, Collection<?> list, boolean secret) {
      List<Object> items = new ArrayList<>();
      String before = "";
      for (Object item : list) {
        if (remainingCharacters <= 0) {
          items.add("…");
          break;
        }
        remainingCharacters--;
        if (name.equals("env")) {
          items.add(variable(item));
        } else if (COMMAND.contains(name) && item instanceof String word) {
          items.add(argument(before, shortened(word)));
          before = word;
        } else {
          items.add(value(name, item, secret));
        }
      }
      return items;
    }

    private Object variable(Object item) {
      if (item instanceof Map<?, ?> variable) {
        Map<String, Object> fields = fields(variable, false);
        fields.computeIfPresent("value", (name, value) -> LEFT_OUT);
        return fields;
      }
      return LEFT_OUT;
    }

    /**
     * Returns one word of a container's command line, redacted if it could contain a secret. That
     * applies to the value of a one-letter option such as {@code -p}, to the value of an option
     * such as {@code --password}, and to a word with white space, which may be a script.
     *
     * @param before the previous word
     */
    private String argument(String before, String word) {
      boolean unknown = before.length() == 2 && before.startsWith("-") && !word.startsWith("-");
      boolean secret =
          before.startsWith("-") && !before.contains("=") && SecretText.isSecret(before);
      if (unknown || secret || word.chars().anyMatch(Character::isWhitespace)) {
        return LEFT_OUT;
      }
      boolean joined = word.length() > 2 && word.startsWith("-") && word.charAt(1) != '-';
      return joined ? word.substring(0, 2) + LEFT_OUT : text(word);
    }
  }
}
