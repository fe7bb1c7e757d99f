package io.herald.kubernetes.client;

import static java.util.stream.Collectors.joining;

import io.kubernetes.client.util.KubeConfig;
import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Merges kubeconfig files as kubectl does: the first file that defines a name wins. */
public final class KubeconfigFiles {

  /**
   * The kubeconfig fields that hold a file path. A relative path is resolved against the directory
   * of the kubeconfig file that contains it.
   */
  private static final List<String> PATHS =
      List.of("certificate-authority", "client-certificate", "client-key", "tokenFile");

  private final Map<String, Map<Object, Object>> contexts = new LinkedHashMap<>();
  private final Map<String, Map<Object, Object>> clusters = new LinkedHashMap<>();
  private final Map<String, Map<Object, Object>> users = new LinkedHashMap<>();
  private String current = "";

  private KubeconfigFiles() {}

  /**
   * Returns the kubeconfig files to read. An empty list means that the pod's service account is to
   * be used.
   */
  public static List<Path> of(Kubeconfig kubeconfig, Map<String, String> environment)
      throws IOException {
    if (kubeconfig.file().isPresent()) {
      return List.of(kubeconfig.file().get());
    }
    String variable = environment.getOrDefault("KUBECONFIG", "");
    if (!variable.isBlank()) {
      List<Path> named =
          List.of(variable.split(File.pathSeparator)).stream()
              .filter(name -> !name.isBlank())
              .map(Path::of)
              .toList();
      List<Path> there = named.stream().filter(Files::exists).toList();
      if (there.isEmpty()) {
        throw new IOException("$KUBECONFIG names no file that exists: " + variable);
      }
      return there;
    }
    return Optional.ofNullable(environment.get("HOME"))
        .map(home -> Path.of(home, ".kube", "config"))
        .filter(Files::exists)
        .stream()
        .toList();
  }

  public static KubeconfigContext read(List<Path> files, Optional<String> context)
      throws IOException {
    KubeconfigFiles all = new KubeconfigFiles();
    for (Path file : files) {
      try {
        all.add(file);
      } catch (IOException e) {
        throw new IOException("kubeconfig " + file + " is unusable: " + e.getMessage(), e);
      } catch (RuntimeException e) {
        throw new IOException("kubeconfig " + file + " is invalid: " + e.getMessage(), e);
      }
    }
    return all.inContext(context.orElse(all.current), files);
  }

  private void add(Path file) throws IOException {
    try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      Object tree = new Yaml(new SafeConstructor(new LoaderOptions())).load(reader);
      if (tree == null) {
        return;
      }
      if (!(tree instanceof Map<?, ?> fields)) {
        throw new IllegalArgumentException("it is not a YAML mapping");
      }
      Path folder = file.toAbsolutePath().getParent();
      add(fields.get("contexts"), "context", folder, contexts);
      add(fields.get("clusters"), "cluster", folder, clusters);
      add(fields.get("users"), "user", folder, users);
      if (current.isEmpty() && fields.get("current-context") instanceof String name) {
        current = name;
      }
    }
  }

  private static void add(
      @Nullable Object list, String kind, Path folder, Map<String, Map<Object, Object>> known) {
    if (!(list instanceof List<?> entries)) {
      return;
    }
    for (Object entry : entries) {
      if (entry instanceof Map<?, ?> fields
          && fields.get("name") instanceof String name
          && fields.get(kind) instanceof Map<?, ?> body) {
        known.putIfAbsent(name, absolute(body, folder));
      }
    }
  }

  private static Map<Object, Object> absolute(Map<?, ?> body, Path folder) {
    Map<Object, Object> result = new LinkedHashMap<>(body);
    for (String field : PATHS) {
      if (result.get(field) instanceof String path && !path.isEmpty()) {
        result.put(field, folder.resolve(path).toString());
      }
    }
    return result;
  }

  private KubeconfigContext inContext(String name, List<Path> files) throws IOException {
    String where = files.stream().map(Path::toString).collect(joining(", "));
    Map<Object, Object> context = contexts.get(name);
    if (contexts.isEmpty()) {
      throw new IOException("kubeconfig " + where + " has no contexts");
    }
    if (context == null) {
      throw new IOException(
          name.isEmpty()
              ? "kubeconfig %s has no current-context; choose one: %s"
                  .formatted(where, String.join(", ", contexts.keySet()))
              : "kubeconfig %s has no context \"%s\"; it has: %s"
                  .formatted(where, name, String.join(", ", contexts.keySet())));
    }
    Map<Object, Object> cluster = part(clusters, "cluster", context, name, where);
    // Treat an empty user name like a missing one, because kubectl writes an empty name for a
    // context without a user.
    boolean anonymous = context.get("user") == null || context.get("user").equals("");
    Map<Object, Object> user = anonymous ? Map.of() : part(users, "user", context, name, where);
    KubeConfig config =
        new KubeConfig(
            entry("context", name, context),
            entry("cluster", context.get("cluster"), cluster),
            anonymous ? new ArrayList<>() : entry("user", context.get("user"), user));
    config.setContext(name);
    return new KubeconfigContext(config, cluster, user);
  }

  private static Map<Object, Object> part(
      Map<String, Map<Object, Object>> known,
      String kind,
      Map<Object, Object> context,
      String contextName,
      String where)
      throws IOException {
    if (context.get(kind) instanceof String name && known.containsKey(name)) {
      return known.get(name);
    }
    throw new IOException(
        "kubeconfig %s has no %s \"%s\", which its context \"%s\" names"
            .formatted(where, kind, context.get(kind), contextName));
  }

  private static ArrayList<Object> entry(String kind, Object name, Map<Object, Object> fields) {
    return new ArrayList<>(List.of(Map.of("name", name, kind, fields)));
  }
}
