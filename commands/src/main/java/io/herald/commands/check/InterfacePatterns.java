package io.herald.commands.check;

import io.herald.commands.documents.Document;
import io.herald.commands.documents.Documents;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Warns about wildcards and regular expressions, such as {@code eth*}, in an L2Advertisement's
 * {@code spec.interfaces}. Some other load balancers accept them, but Herald matches interface
 * names exactly.
 */
final class InterfacePatterns {
  private static final Pattern WILDCARD = Pattern.compile("[\\^$*+?|\\[\\](){}\\\\]");

  private InterfacePatterns() {}

  static List<ConfigurationProblem> of(Documents documents) {
    List<ConfigurationProblem> problems = new ArrayList<>();
    for (Document document : documents.all()) {
      List<String> names =
          document.kind().equals("L2Advertisement")
              ? Json.texts(document.content(), "spec", "interfaces")
              : List.of();
      for (int i = 0; i < names.size(); i++) {
        if (WILDCARD.matcher(names.get(i)).find()) {
          problems.add(
              ConfigurationProblem.warning(
                  document.ref(),
                  "spec.interfaces[" + i + "]",
                  "\""
                      + names.get(i)
                      + "\" looks like a pattern, but only an interface with exactly this name would announce",
                  "list the names, such as eth0, or remove spec.interfaces"));
        }
      }
    }
    return problems;
  }
}
