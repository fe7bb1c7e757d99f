package io.herald.kubernetes.documents;

import java.io.IOException;

/** Reports that a text is not YAML or not Kubernetes objects, with its source and line. */
public final class DocumentException extends IOException {
  private static final long serialVersionUID = 1;

  DocumentException(String source, int line, String message) {
    super(source + (line > 0 ? ":" + line : "") + ": " + message);
  }
}
