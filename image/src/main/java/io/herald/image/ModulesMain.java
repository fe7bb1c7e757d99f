package io.herald.image;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * Prints the modules of the running JDK that the jars need, one per line, each with what needs it.
 *
 * <p>Arguments: the file that lists what is never run, then the jars.
 */
final class ModulesMain {
  private static final Runtime.Version OLDEST_JAVA = Runtime.Version.parse("17");

  private ModulesMain() {}

  public static void main(String[] arguments) throws IOException {
    var jdk = ModuleFinder.ofSystem().findAll();
    var owners = owners(jdk);
    var named = new TreeMap<String, Map<String, String>>();
    for (var jar : Arrays.asList(arguments).subList(1, arguments.length)) {
      read(Path.of(jar), owners, named);
    }
    var unused = unused(Files.readAllLines(Path.of(arguments[0])));
    NeededModules.of(jdk.stream().map(ModuleReference::descriptor).toList(), named, unused)
        .forEach((module, reason) -> System.out.println(module + " " + reason));
  }

  /** Parses the lines "MODULE LIBRARY...", ignoring comments. */
  static Map<String, Set<String>> unused(Iterable<String> lines) {
    var unused = new HashMap<String, Set<String>>();
    for (var line : lines) {
      var words = line.replaceFirst("#.*", "").strip().split("\\s+");
      if (!words[0].isEmpty()) {
        unused.put(words[0], Set.of(words));
      }
    }
    return unused;
  }

  /** Returns the module of each JDK class, except for the classes that every runtime has. */
  private static Map<String, String> owners(Set<ModuleReference> jdk) throws IOException {
    var owners = new HashMap<String, String>();
    for (var module : jdk) {
      try (var reader = module.open();
          Stream<String> files = reader.list()) {
        files
            .filter(file -> file.endsWith(".class"))
            .map(file -> file.substring(0, file.length() - ".class".length()))
            .forEach(name -> owners.put(name, module.descriptor().name()));
      }
    }
    owners.values().removeIf("java.base"::equals);
    return owners;
  }

  private static void read(
      Path path, Map<String, String> owners, Map<String, Map<String, String>> named)
      throws IOException {
    var library = path.getFileName().toString().replaceFirst("(-\\d.*)?\\.jar$", "");
    try (var jar = new JarFile(path.toFile(), false, ZipFile.OPEN_READ, OLDEST_JAVA)) {
      for (var entry : (Iterable<JarEntry>) jar.versionedStream()::iterator) {
        var file = entry.getName();
        if (!file.endsWith(".class") || file.endsWith("module-info.class")) {
          continue;
        }
        try (var in = jar.getInputStream(entry)) {
          var names = new HashSet<>(NamedClasses.in(in));
          names.retainAll(owners.keySet());
          for (var name : names) {
            named
                .computeIfAbsent(String.valueOf(owners.get(name)), module -> new TreeMap<>())
                .putIfAbsent(library, file + " names " + name);
          }
        }
      }
    }
  }
}
