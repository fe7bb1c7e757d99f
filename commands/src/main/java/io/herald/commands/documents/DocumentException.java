package io.herald.commands.documents;

import java.io.IOException;

/**
 * Thrown if a text is not YAML or does not contain Kubernetes objects. The message begins with the
 * file and line.
 */
public final class DocumentException extends IOException {
  private static final long serialVersionUID = 1;

  DocumentException(String source, int line, String message) {
    super(source + (line > 0 ? ":" + line : "") + ": " + message);
  }
}
