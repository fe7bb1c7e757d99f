package io.herald.lab.bench.classes;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.regex.Pattern;

/** Merges class lists in the format that {@code -XX:DumpLoadedClassList} writes. */
final class ClassList {
  /** Matches classes generated at run time, whose names are meaningless in another process. */
  private static final Pattern GENERATED = Pattern.compile("(com/sun/proxy|jdk/proxy[0-9]+)/.*");

  private ClassList() {}

  /**
   * Merges lists without duplicate lines, in order of first appearance.
   *
   * @param lists the lines of each list
   */
  static List<String> merge(Collection<List<String>> lists) {
    var all = new LinkedHashSet<String>();
    for (var list : lists) {
      list.stream()
          .filter(line -> !line.startsWith("#") && !line.isBlank())
          .filter(line -> !GENERATED.matcher(line).matches())
          .forEach(all::add);
    }
    return List.copyOf(all);
  }
}
