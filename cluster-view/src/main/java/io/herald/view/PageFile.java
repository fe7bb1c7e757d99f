package io.herald.view;

import java.util.List;
import java.util.Map;

/**
 * A static file of the status page. The page's script then polls the path {@link #DATA} for the
 * cluster's state.
 */
public enum PageFile {
  INDEX("", "text/html", "index.html"),
  STYLE("page.css", "text/css", "page.css"),

  /**
   * All scripts of the page, concatenated into one file. Released versions of {@code kubectl herald
   * ui} proxy only the three files in this enum, so a further file would not reach the browser.
   */
  SCRIPT(
      "page.js", "text/javascript", "model.js search.js elements.js moves.js picture.js page.js");

  /** The path, relative to the status page, of the JSON document with the cluster's state. */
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
  private final String resources;
  private final String type;

  PageFile(String path, String type, String resources) {
    this.path = path;
    this.resources = resources;
    this.type = type;
  }

  public String path() {
    return path;
  }

  public String type() {
    return type;
  }

  /** Returns the names of the speaker's resources whose concatenation is this file. */
  public List<String> resources() {
    return List.of(resources.split(" ", -1));
  }
}
