package io.herald.lab.contract;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import io.herald.lab.Modules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * The test sources of all modules, read with the compiler's parser, because the test classes of
 * other modules are not on this module's class path.
 */
final class TestSources {
  private static final Set<String> RUN =
      Set.of("Test", "Property", "ParameterizedTest", "ArchTest");

  private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

  private final Map<String, List<Path>> files = new HashMap<>();
  private final Map<Path, Set<String>> running = new HashMap<>();

  TestSources() {
    try (var manager = COMPILER.getStandardFileManager(null, null, null)) {
      Modules.testSources().forEach(this::find);
      var all = files.values().stream().flatMap(List::stream).toList();
      for (var unit : parse(manager.getJavaFileObjectsFromPaths(all))) {
        running.put(Path.of(unit.getSourceFile().toUri()).normalize(), tests(unit));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void find(Path folder) {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(f -> f.toString().endsWith(".java")).toList()) {
        String name = file.getFileName().toString().replace(".java", "");
        files.computeIfAbsent(name, n -> new ArrayList<>()).add(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The modules that have a class with this name.
   *
   * @param simpleName a name such as {@code ChainIT}
   */
  List<String> modulesOf(String simpleName) {
    return files.getOrDefault(simpleName, List.of()).stream().map(TestSources::module).toList();
  }

  private static String module(Path file) {
    return file.toString().replaceAll(".*/([^/]+)/src/test/java/.*", "$1");
  }

  /** The test methods of the given class in the given module, excluding disabled ones. */
  Set<String> testsOf(String module, String simpleName) {
    return files.getOrDefault(simpleName, List.of()).stream()
        .filter(file -> module(file).equals(module))
        .flatMap(file -> running.getOrDefault(file.normalize(), Set.of()).stream())
        .collect(Collectors.toSet());
  }

  /** The enabled test methods in the text of one source file. */
  static Set<String> testsIn(String source) {
    var file =
        new SimpleJavaFileObject(URI.create("string:///Source.java"), JavaFileObject.Kind.SOURCE) {
          @Override
          public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return source;
          }
        };
    return parse(List.of(file)).stream()
        .flatMap(unit -> tests(unit).stream())
        .collect(Collectors.toSet());
  }

  /** Parses all files at once, because setting up a compiler takes longer than reading a file. */
  private static List<CompilationUnitTree> parse(Iterable<? extends JavaFileObject> sources) {
    var task = (JavacTask) COMPILER.getTask(null, null, null, List.of(), null, sources);
    try {
      var units = new ArrayList<CompilationUnitTree>();
      task.parse().forEach(units::add);
      return units;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Set<String> tests(CompilationUnitTree unit) {
    var tests = new HashSet<String>();
    for (Tree type : unit.getTypeDecls()) {
      if (type instanceof ClassTree one) {
        collect(one, tests);
      }
    }
    return tests;
  }

  private static void collect(ClassTree type, Set<String> tests) {
    if (isDisabled(type.getModifiers())) {
      return;
    }
    for (Tree member : type.getMembers()) {
      if (member instanceof ClassTree nested && has(nested.getModifiers(), Set.of("Nested"))) {
        collect(nested, tests);
      } else if (member instanceof MethodTree method && runs(method.getModifiers())) {
        tests.add(method.getName().toString());
      } else if (member instanceof VariableTree field && runs(field.getModifiers())) {
        tests.add(field.getName().toString());
      }
    }
  }

  private static boolean runs(ModifiersTree modifiers) {
    return has(modifiers, RUN) && !isDisabled(modifiers);
  }

  private static boolean isDisabled(ModifiersTree modifiers) {
    return annotations(modifiers).anyMatch(name -> name.startsWith("Disabled"));
  }

  private static boolean has(ModifiersTree modifiers, Set<String> names) {
    return annotations(modifiers).anyMatch(names::contains);
  }

  private static Stream<String> annotations(ModifiersTree modifiers) {
    return modifiers.getAnnotations().stream()
        .map(AnnotationTree::getAnnotationType)
        .map(type -> type.toString().replaceAll(".*\\.", ""));
  }
}
