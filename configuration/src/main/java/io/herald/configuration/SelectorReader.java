package io.herald.configuration;

import io.herald.model.meta.LabelSelector;
import io.herald.model.meta.LabelSelector.Operator;
import io.herald.model.meta.LabelSelector.Requirement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Parses and validates label selectors, in custom resources ({@code matchLabels}) and in the
 * ConfigMap ({@code match-labels}). An expression or value that is repeated within a selector
 * counts once.
 */
final class SelectorReader {

  private static final Map<String, Operator> OPERATORS =
      Map.of(
          "In", Operator.IN,
          "NotIn", Operator.NOT_IN,
          "Exists", Operator.EXISTS,
          "DoesNotExist", Operator.DOES_NOT_EXIST);

  private SelectorReader() {}

  /** Parses the list of label selectors in a field. A selector that appears twice is an error. */
  static List<LabelSelector> distinct(Fields owner, String field) {
    List<LabelSelector> selectors = new ArrayList<>();
    Set<LabelSelector> seen = new HashSet<>();
    for (Fields fields : owner.maps(field)) {
      LabelSelector selector = read(fields);
      if (!seen.add(selector)) {
        owner.itemProblem(
            field, selectors.size(), "the same selector appears twice", "remove one of them");
      }
      selectors.add(selector);
    }
    return selectors;
  }

  static LabelSelector read(Fields fields) {
    String matchLabels = fields.key("matchLabels");
    Map<String, String> labels = fields.textMap(matchLabels);
    labels.forEach(
        (key, value) -> {
          checkKey(fields, matchLabels, key);
          checkValue(fields, matchLabels, value);
        });
    List<Requirement> requirements = new ArrayList<>();
    for (Fields expression : fields.maps(fields.key("matchExpressions"))) {
      requirement(expression).ifPresent(requirements::add);
    }
    fields.rejectUnknown();
    return new LabelSelector(labels, requirements.stream().distinct().toList());
  }

  private static Optional<Requirement> requirement(Fields fields) {
    Optional<String> key = fields.requiredText("key", "name a label");
    key.ifPresent(name -> checkKey(fields, "key", name));
    Optional<String> name =
        fields.requiredText("operator", "give In, NotIn, Exists or DoesNotExist");
    Optional<Operator> operator = name.map(OPERATORS::get);
    if (name.isPresent() && operator.isEmpty()) {
      fields.problem(
          "operator",
          "unknown operator \"" + Value.shorten(name.get()) + "\"",
          "give In, NotIn, Exists or DoesNotExist");
    }
    List<String> values = fields.texts("values");
    values.forEach(value -> checkValue(fields, "values", value));
    operator.ifPresent(known -> checkCount(fields, known, values));
    fields.rejectUnknown();
    return key.isEmpty() || operator.isEmpty()
        ? Optional.empty()
        : Optional.of(new Requirement(key.get(), operator.get(), new HashSet<>(values)));
  }

  private static void checkCount(Fields fields, Operator operator, List<String> values) {
    boolean compares = operator == Operator.IN || operator == Operator.NOT_IN;
    if (compares && values.isEmpty()) {
      fields.problem("values", "is empty, but In and NotIn compare with values", "give values");
    } else if (!compares && !values.isEmpty()) {
      fields.problem("values", "must be empty with Exists and DoesNotExist", "remove the values");
    }
  }

  private static void checkKey(Fields fields, String field, String key) {
    if (!LabelSyntax.isKey(key)) {
      fields.problem(
          field,
          "\"" + Value.shorten(key) + "\" is not a label key",
          "a key is up to 63 letters, digits, '-', '_' and '.', with an optional DNS prefix and /");
    }
  }

  private static void checkValue(Fields fields, String field, String value) {
    if (!LabelSyntax.isValue(value)) {
      fields.problem(
          field,
          "\"" + Value.shorten(value) + "\" is not a label value",
          "a value is up to 63 letters, digits, '-', '_' and '.'");
    }
  }
}
