package io.herald.bootstrap.keys;

import io.herald.bootstrap.lifecycle.ExitCode;
import io.herald.bootstrap.lifecycle.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate of the HTTPS metrics port. It is reloaded for the next connection when its file
 * changes. Thread-safe.
 */
public final class ServerCertificate {
  private static final Logger log = LoggerFactory.getLogger(ServerCertificate.class);

  private final Path folder;

  private SpeakerKey key;
  private FileTime modifiedAt;

  /**
   * Loads {@code tls.crt} and {@code tls.key} from the directory.
   *
   * @throws StartException if they are missing or invalid
   */
  public ServerCertificate(Path folder) {
    this.folder = folder;

    try {
      modifiedAt = lastModified();
      key = read();
    } catch (IOException e) {
      throw new StartException(
          ExitCode.CONFIG, "herald.metrics.tls-folder: " + folder + ": " + e.getMessage(), e);
    }
  }

  private FileTime lastModified() throws IOException {
    return Files.getLastModifiedTime(folder.resolve("tls.crt"));
  }

  private SpeakerKey read() throws IOException {
    return new KeyFolder(folder).read().newest();
  }

  /** Returns the key for a new connection. */
  public synchronized SpeakerKey current() {
    try {
      FileTime modified = lastModified();
      if (!modified.equals(modifiedAt)) {
        key = read();
        modifiedAt = modified;
      }
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("folder", folder)
          .addKeyValue("reason", e.getMessage())
          .log("cannot reload the certificate; keeping the previous one");
    }
    return key;
  }
}
