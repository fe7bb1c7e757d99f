package io.herald.lab.image;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads the output of the image's Java runtime, and finds defects that would not make a speaker
 * fail for a long time.
 */
final class RuntimeCheck {
  private static final Pattern MODULES = Pattern.compile("(?m)^MODULES=\"(.*)\"$");
  private static final Pattern LOADED = Pattern.compile("\\s(io\\.herald\\.\\S+) source: (.*)");

  private RuntimeCheck() {}

  /**
   * Returns one message for each module that the runtime lacks.
   *
   * @param release the content of the runtime's release file
   * @param needed lines with a module name, a space, and the code that needs the module
   */
  static List<String> missingModules(String release, Collection<String> needed) {
    var modules = MODULES.matcher(release);
    var present = Set.of(modules.find() ? modules.group(1).split(" ") : new String[0]);
    return needed.stream()
        .map(line -> line.split(" ", 2))
        .filter(need -> !present.contains(need[0]))
        .map(need -> "the image's Java lacks the module " + need[0] + ", needed by " + need[1])
        .toList();
  }

  /**
   * Returns the Herald classes that should have been loaded from the archive of preloaded classes
   * but were not. Java silently ignores an incompatible archive.
   *
   * @param listed the class list from which the archive is built
   * @param log the JVM's class loading log
   */
  static Set<String> notFromArchive(Collection<String> listed, Collection<String> log) {
    var archived = new HashSet<String>();
    listed.forEach(line -> archived.add(line.split(" ", 2)[0].replace('/', '.')));
    var others = new HashSet<String>();
    for (var line : log) {
      var loaded = LOADED.matcher(line);
      if (loaded.find()
          && archived.contains(loaded.group(1))
          && !loaded.group(2).startsWith("shared objects file")) {
        others.add(loaded.group(1));
      }
    }
    return others;
  }
}
