package io.herald.commands.access;

import io.herald.kubernetes.client.Kubeconfig;
import io.herald.runtime.threads.Threads;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * Prepares runs of the user's kubectl. It always gets the user's own kubeconfig and never a copy,
 * because it saves refreshed credentials in that file.
 *
 * @param environment the environment variables of each run
 */
public record KubectlProgram(Kubeconfig kubeconfig, Map<String, String> environment) {

  /** The fields of a kuberc file that change what a command does. */
  private static final List<String> PREFERENCES = List.of("aliases", "defaults", "overrides");

  /**
   * Returns the words that start kubectl, or none if it is missing. The kubectl that has started
   * this plugin is preferred. With k3s and k0s, {@code KUBECTL_PATH} names the distribution's own
   * program, which acts as kubectl only under that name or with that argument.
   */
  private List<String> launcher() {
    Optional<Path> parent =
        executable(Stream.of(Path.of(environment.getOrDefault("KUBECTL_PATH", ""))));
    String name = parent.map(file -> String.valueOf(file.getFileName())).orElse("");
    Stream<Path> inPath =
        Stream.of(environment.getOrDefault("PATH", "").split(File.pathSeparator))
            .map(directory -> Path.of(directory, "kubectl"));
    Optional<Path> kubectl = name.startsWith("kubectl") ? parent : executable(inPath);
    if (kubectl.isEmpty() && (name.startsWith("k3s") || name.startsWith("k0s"))) {
      return List.of(parent.orElseThrow().toString(), "kubectl");
    }
    return kubectl.or(() -> parent).map(Path::toString).stream().toList();
  }

  private static Optional<Path> executable(Stream<Path> files) {
    return files
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst()
        .map(Path::toAbsolutePath);
  }

  public boolean isInstalled() {
    return !launcher().isEmpty();
  }

  /**
   * Prepares a run. It inherits standard input, from which a login program reads the user's
   * answers.
   *
   * @param folder a directory for temporary files, which only this user can read
   */
  public ProcessBuilder command(Path folder, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(launcher());
    if (command.isEmpty()) {
      throw new IOException("kubectl is missing");
    }
    command.addAll(List.of(arguments));
    kubeconfig.file().ifPresent(file -> command.add("--kubeconfig=" + file));
    kubeconfig.context().ifPresent(context -> command.add("--context=" + context));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectInput(ProcessBuilder.Redirect.INHERIT);
    // Set only the variables that differ, because Java cannot reproduce a value that is invalid in
    // the current locale.
    environment.forEach(
        (name, value) -> {
          if (!value.equals(System.getenv(name))) {
            builder.environment().put(name, value);
          }
        });
    // An unreadable default kuberc is left to kubectl, which only warns about it. Turning it off
    // could drop a policy on login programs that kubectl can still read.
    if (kubercWarning().isEmpty()) {
      builder.environment().put("KUBERC", kuberc(folder));
    }
    return builder;
  }

  /**
   * Returns why the default kuberc cannot be read. A file that {@code KUBERC} names causes no
   * warning, because it makes {@link #command} fail.
   */
  public Optional<String> kubercWarning() {
    try {
      if (environment.getOrDefault("KUBERC", "").isEmpty()) {
        usersKuberc();
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of("cannot read your kuberc: " + e.getMessage());
    }
  }

  /**
   * Returns the value for {@code KUBERC}. It hides the user's preferences, such as server-side
   * apply, but keeps the user's policy on login programs.
   */
  private String kuberc(Path folder) throws IOException {
    Map<Object, Object> kept = new LinkedHashMap<>(usersKuberc());
    kept.keySet().removeAll(PREFERENCES);
    if (List.of("apiVersion", "kind").containsAll(kept.keySet())) {
      return "off";
    }
    Path copy = folder.resolve("kuberc");
    if (!Files.exists(copy)) {
      Files.writeString(copy, new Yaml(new SafeConstructor(new LoaderOptions())).dump(kept));
    }
    return copy.toString();
  }

  private Map<?, ?> usersKuberc() throws IOException {
    String named = environment.getOrDefault("KUBERC", "");
    Path file =
        named.isEmpty()
            ? Path.of(environment.getOrDefault("HOME", ""), ".kube", "kuberc")
            : Path.of(named);
    if (named.equals("off") || !Files.isRegularFile(file)) {
      return Map.of();
    }
    try (InputStream content = Files.newInputStream(file)) {
      Yaml yaml = new Yaml(new SafeConstructor(new LoaderOptions()));
      for (Object document : yaml.loadAll(content)) {
        if (document instanceof Map<?, ?> fields && "Preference".equals(fields.get("kind"))) {
          return fields;
        }
      }
      return Map.of();
    } catch (YAMLException e) {
      throw new IOException(file + " is invalid: " + e.getMessage(), e);
    }
  }

  /**
   * Passes kubectl's standard error to {@code lines} on a new thread. An incomplete line is passed
   * at once, because it may be a login program's prompt.
   */
  public static Thread readErrors(Process kubectl, Consumer<String> lines) {
    Thread thread =
        Threads.daemon(
            "kubectl-errors",
            () -> {
              try (Reader errors =
                  new InputStreamReader(kubectl.getErrorStream(), StandardCharsets.UTF_8)) {
                char[] buffer = new char[8192];
                for (int count = errors.read(buffer); count > 0; count = errors.read(buffer)) {
                  Stream.of(new String(buffer, 0, count).split("(?<=\n)")).forEach(lines);
                }
              } catch (IOException expected) {
                // Ending the process closes the stream.
              }
            });
    thread.start();
    return thread;
  }
}
