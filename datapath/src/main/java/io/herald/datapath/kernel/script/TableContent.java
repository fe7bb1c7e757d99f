package io.herald.datapath.kernel.script;

import io.herald.model.plan.AddressSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The content of an nftables table. The elements of large sets are kept out of the text, so that
 * one address can be added or deleted without loading the table again.
 *
 * @param rules the script that declares the sets and chains, or an empty string for no table
 * @param sets the addresses of some of those sets, by the set's name
 */
public record TableContent(String rules, Map<String, AddressSet> sets) {

  public static final TableContent NONE = of("");

  public static TableContent of(String rules) {
    return new TableContent(rules, Map.of());
  }

  public boolean isEmpty() {
    return rules.isEmpty();
  }

  /** Returns the script that fills an empty table with this content. */
  public String script(String table) {
    StringBuilder script = new StringBuilder(rules);
    new TreeMap<>(sets)
        .forEach((set, all) -> script.append(Template.elements(table + " " + set, all.stream())));
    return script.toString();
  }

  /** Returns whether the two differ at most in the addresses of their {@link #sets}. */
  public boolean hasRulesOf(TableContent other) {
    return rules.equals(other.rules) && sets.keySet().equals(other.sets.keySet());
  }

  /** Returns the changes to the sets since an earlier content that has the same rules. */
  public List<SetChange> changesSince(TableContent earlier, String table) {
    return sets.keySet().stream()
        .map(set -> SetChange.between(table, set, earlier.sets.get(set), sets.get(set)))
        .toList();
  }
}
