package io.herald.image;

import java.lang.module.ModuleDescriptor;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Determines which JDK modules a program needs: those that its libraries reference, those that
 * these require, and those that provide a service to one of them, which no class references.
 */
final class NeededModules {
  /**
   * Used instead of a library's name to indicate that the services that the module provides are not
   * needed.
   */
  static final String SERVICES = "services";

  private final Collection<ModuleDescriptor> jdk;
  private final Map<String, Set<String>> unused;
  private final SortedMap<String, String> needed = new TreeMap<>();
  private final ArrayDeque<String> open = new ArrayDeque<>();

  private NeededModules(Collection<ModuleDescriptor> jdk, Map<String, Set<String>> unused) {
    this.jdk = jdk;
    this.unused = unused;
  }

  /**
   * Returns the needed modules, each with what needs it.
   *
   * @param named for each module, the libraries that reference its classes, each with an example
   * @param unused for each module, the libraries that reference it only in code that is never run,
   *     or {@link #SERVICES}
   */
  static SortedMap<String, String> of(
      Collection<ModuleDescriptor> jdk,
      Map<String, ? extends Map<String, String>> named,
      Map<String, Set<String>> unused) {
    var modules = new NeededModules(jdk, unused);
    modules.add("java.base", "every program");
    named.forEach(
        (module, libraries) ->
            libraries.forEach(
                (library, example) -> {
                  if (!modules.isUnused(module, library)) {
                    modules.add(module, library + ": " + example);
                  }
                }));
    modules.close();
    return modules.needed;
  }

  private boolean isUnused(String module, String reason) {
    return unused.getOrDefault(module, Set.of()).contains(reason);
  }

  private void add(String module, String reason) {
    if (needed.putIfAbsent(module, reason) == null) {
      open.add(module);
    }
  }

  private void close() {
    var byName = new HashMap<String, ModuleDescriptor>();
    jdk.forEach(module -> byName.put(module.name(), module));
    while (!open.isEmpty()) {
      var module = byName.get(open.remove());
      if (module != null) {
        follow(module);
      }
    }
  }

  private void follow(ModuleDescriptor module) {
    for (var required : module.requires()) {
      if (!required.modifiers().contains(ModuleDescriptor.Requires.Modifier.STATIC)) {
        add(required.name(), module.name() + ", which requires it");
      }
    }
    for (var provider : jdk) {
      for (var service : provider.provides()) {
        if (module.uses().contains(service.service()) && !isUnused(provider.name(), SERVICES)) {
          add(provider.name(), module.name() + ", to which it provides " + service.service());
        }
      }
    }
  }
}
