package io.herald.lab.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The namespaces of one lab, and the check that guards access to them. Thread-safe.
 *
 * <p>All names have the lab's prefix. The inode of a namespace is recorded at creation. Any other
 * namespace is rejected, even one with the same name that another process created later.
 */
public final class Namespaces implements AutoCloseable {
  private static final Path DIRECTORY = Path.of("/run/netns");

  private final String prefix;
  private final Map<String, Long> made = new ConcurrentHashMap<>();

  /**
   * @param prefix the prefix of every name, which is unique to this lab
   */
  public Namespaces(String prefix) {
    this.prefix = prefix;
  }

  /** Creates a namespace for each host. */
  public List<Namespace> create(Collection<String> hosts) {
    var names = hosts.stream().map(host -> prefix + host).toList();
    Programs.run(
            List.of("ip", "-batch", "-"),
            names.stream().map(name -> "netns add " + name + "\n").collect(Collectors.joining()))
        .orThrow("making namespaces");
    names.forEach(name -> made.put(name, Namespace.inodeOf(file(name))));
    return names.stream().map(name -> new Namespace(this, name)).toList();
  }

  public Namespace create(String host) {
    return create(List.of(host)).get(0);
  }

  /** Kills the processes in a namespace and removes it. */
  public void delete(Namespace namespace) {
    check(namespace.name());
    remove(namespace.name());
    made.remove(namespace.name());
  }

  /**
   * Checks that a namespace belongs to this lab.
   *
   * @return the namespace's inode
   * @throws LabException if this lab did not create a namespace with this name, or it no longer
   *     exists
   */
  long check(String name) {
    var inode = made.get(name);
    if (inode == null) {
      throw new LabException("refused: this lab did not make the namespace " + name);
    }
    if (!Files.exists(file(name)) || Namespace.inodeOf(file(name)) != inode) {
      throw new LabException("refused: the namespace " + name + " is not the one this lab made");
    }
    return inode;
  }

  /**
   * Kills all processes in the lab's namespaces and removes the namespaces.
   *
   * @throws LabException if some cannot be removed; all others are removed first
   */
  @Override
  public void close() {
    removeEach(List.copyOf(made.keySet()));
    made.clear();
  }

  static Path file(String name) {
    return DIRECTORY.resolve(name);
  }

  /**
   * The names of the existing namespaces that start with {@code prefix}, regardless of which
   * process created them.
   */
  static List<String> left(String prefix) {
    if (!Files.isDirectory(DIRECTORY)) {
      return List.of();
    }
    try (var files = Files.list(DIRECTORY)) {
      return files.map(f -> f.getFileName().toString()).filter(n -> n.startsWith(prefix)).toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list " + DIRECTORY, e);
    }
  }

  /**
   * Removes every namespace whose name starts with {@code prefix}, regardless of which process
   * created it.
   *
   * @throws LabException if some cannot be removed; all others are removed first
   */
  static void removeAll(String prefix) {
    removeEach(left(prefix));
  }

  private static void removeEach(Collection<String> names) {
    var failures = new ArrayList<RuntimeException>();
    for (var name : names) {
      try {
        remove(name);
      } catch (RuntimeException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      var messages = failures.stream().map(Throwable::getMessage).collect(Collectors.joining("; "));
      throw new LabException(messages, failures.get(0));
    }
  }

  private static void remove(String name) {
    if (!Files.exists(file(name))) {
      return;
    }
    try {
      NamespaceProcesses.kill(Namespace.inodeOf(file(name)));
    } catch (UncheckedIOException e) {
      // This is a leftover file and not a namespace. "ip netns del" removes it too.
    }
    Programs.run(List.of("ip", "netns", "del", name), "").orThrow("removing namespace " + name);
  }
}
