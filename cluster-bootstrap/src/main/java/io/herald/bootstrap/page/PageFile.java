package io.herald.bootstrap.page;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;

/** A static file of the status page, which polls {@link #DATA}. */
public enum PageFile {
  INDEX("", "index.html", "text/html"),
  STYLE("page.css", "page.css", "text/css"),
  SCRIPT("page.js", "page.js", "text/javascript");

  /** The path of the data that the page shows. */
  public static final String DATA = "cluster";

  /** These response headers prevent script injection and loading from other origins. */
  public static final Map<String, String> HEADERS =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
              + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
          "X-Content-Type-Options",
          "nosniff",
          "Cache-Control",
          "no-store");

  private final String path;
  private final String resource;
  private final String type;

  PageFile(String path, String resource, String type) {
    this.path = path;
    this.resource = resource;
    this.type = type;
  }

  public String path() {
    return path;
  }

  public String type() {
    return type;
  }

  byte[] read() {
    try (InputStream file = PageFile.class.getResourceAsStream("/page/" + resource)) {
      if (file == null) {
        throw new IllegalStateException("/page/" + resource + " is not on the class path");
      }
      return file.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
