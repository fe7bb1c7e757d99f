package io.herald.kubernetes.pods;

import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Files that all speakers share. Calls block while the server is slow. */
public interface SharedFiles {

  /** The files by name, and the version that {@link #replace} checks. */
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
   * @throws IOException with the cause and how to fix it
   */
  Optional<Content> read() throws IOException;

  /** Works like {@link #read}, but does not wait for a slow or busy server. */
  default Optional<Content> readQuickly() throws IOException {
    return read();
  }

  /** Returns the time of the server that stores the files, which all speakers agree on. */
  Instant now();

  /** Creates the files. Returns false if another speaker has already created them. */
  boolean create(Map<String, byte[]> files) throws IOException;

  /** Replaces the files. Returns false if they have changed since {@code old} was read. */
  boolean replace(Content old, Map<String, byte[]> files) throws IOException;
}
