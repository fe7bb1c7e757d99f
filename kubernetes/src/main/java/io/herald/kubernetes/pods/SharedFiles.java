package io.herald.kubernetes.pods;

import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A set of small files that all speakers share, such as their keys. In a cluster, a Kubernetes
 * Secret stores them, and the methods block until the API server responds.
 */
public interface SharedFiles {

  /**
   * The files' contents by name, and the version with which {@link #replace} detects a concurrent
   * change.
   */
  record Content(Map<String, byte[]> files, String version) {

    /** Omits the contents of the files, which are secret. */
    @Override
    public String toString() {
      return "Content[files=" + files.keySet() + ", version=" + version + "]";
    }
  }

  /**
   * Reads the files. Returns empty if they do not exist.
   *
   * @throws IOException if they cannot be read; the message gives the cause and how to fix it
   */
  Optional<Content> read() throws IOException;

  /**
   * Reads the files like {@link #read}, but fails within a few seconds if the server is slow or
   * busy. A restarted speaker uses this if it can fall back on a cached copy.
   */
  default Optional<Content> readQuickly() throws IOException {
    return read();
  }

  /**
   * Returns the current time by the clock of the server that stores the files. All speakers
   * therefore get about the same time, even if their own clocks differ.
   */
  Instant now();

  /** Creates the files. Returns false if another speaker has already created them. */
  boolean create(Map<String, byte[]> files) throws IOException;

  /** Replaces the files. Returns false if they have changed since {@code old} was read. */
  boolean replace(Content old, Map<String, byte[]> files) throws IOException;
}
