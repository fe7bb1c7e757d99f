package io.herald.speaker.settings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the namespace of this pod from the service account files that Kubernetes mounts. */
public final class PodNamespace {
  private static final Path NAMESPACE =
      Path.of("/var/run/secrets/kubernetes.io/serviceaccount/namespace");

  private PodNamespace() {}

  public static Optional<String> read() {
    try {
      return Optional.of(Files.readString(NAMESPACE).strip()).filter(text -> !text.isEmpty());
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
