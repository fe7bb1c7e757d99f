package io.herald.bootstrap.connections;

import akka.NotUsed;
import akka.stream.javadsl.Flow;
import akka.util.ByteString;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Removes the headers that Herald does not read from one HTTP/1.1 request or response, before Akka
 * HTTP parses it. Akka HTTP 10.5 accepts any number of {@code Connection} headers, and a parsed
 * header can take 25 times its size, so its own limits do not protect the heap.
 */
public final class HttpHead {
  /** The size limit of the start line and the headers that are kept. */
  static final int MAX_KEPT_BYTES = 4096;

  private static final String END = "Connection: close\r\n\r\n";

  private final Set<String> wanted;
  private final boolean keepsBody;
  private final StringBuilder kept = new StringBuilder();
  private final StringBuilder line = new StringBuilder();
  private boolean complete;

  HttpHead(Set<String> names, boolean keepsBody) {
    this.wanted =
        names.stream()
            .map(name -> name.toLowerCase(Locale.ROOT))
            .collect(Collectors.toCollection(HashSet::new));
    this.keepsBody = keepsBody;
  }

  /**
   * Returns a flow that emits one element: the request line, the first header with each of these
   * names, and {@code Connection: close}. It discards whatever follows the request's headers.
   */
  public static Flow<ByteString, ByteString, NotUsed> ofRequest(Set<String> names) {
    return flow(names, false);
  }

  /**
   * Returns a flow that keeps a response's status line and the first header with each of these
   * names, drops its other headers, and passes its body on.
   */
  static Flow<ByteString, ByteString, NotUsed> ofResponse(Set<String> names) {
    return flow(names, true);
  }

  private static Flow<ByteString, ByteString, NotUsed> flow(Set<String> names, boolean keepsBody) {
    return Flow.of(ByteString.class)
        .statefulMapConcat(
            () -> {
              HttpHead head = new HttpHead(names, keepsBody);
              return bytes -> Set.of(head.add(bytes));
            })
        .filter(ByteString::nonEmpty);
  }

  /**
   * Takes the next bytes of the connection, and returns those to pass on. Nothing is passed on
   * until the blank line after the headers has arrived.
   *
   * @throws ProtocolException if the lines to keep exceed {@link #MAX_KEPT_BYTES}
   */
  ByteString add(ByteString bytes) throws ProtocolException {
    if (complete) {
      return body(bytes);
    }
    for (int i = 0; i < bytes.size(); i++) {
      char next = (char) Byte.toUnsignedInt(bytes.apply(i));
      if (next == '\n') {
        endLine();
        if (complete) {
          return ByteString.fromString(kept + END, StandardCharsets.ISO_8859_1)
              .concat(body(bytes.drop(i + 1)));
        }
      } else if (next != '\r' && line.length() <= MAX_KEPT_BYTES) {
        line.append(next);
      }
    }
    return ByteString.emptyByteString();
  }

  private ByteString body(ByteString bytes) {
    return keepsBody ? bytes : ByteString.emptyByteString();
  }

  private void endLine() throws ProtocolException {
    if (line.isEmpty()) {
      complete = !kept.isEmpty();
    } else if (kept.isEmpty() || wanted.remove(headerName())) {
      kept.append(line).append("\r\n");
    }
    line.setLength(0);
    if (kept.length() > MAX_KEPT_BYTES) {
      throw new ProtocolException("the start line or a header is too long");
    }
  }

  private String headerName() {
    return line.substring(0, Math.max(0, line.indexOf(":"))).toLowerCase(Locale.ROOT);
  }
}
