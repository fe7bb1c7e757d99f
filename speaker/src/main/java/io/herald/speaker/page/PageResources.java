package io.herald.speaker.page;

import io.herald.view.PageFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Reads the files of the status page from the class path. */
final class PageResources {

  private PageResources() {}

  static byte[] read(PageFile file) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (String resource : file.resources()) {
      all.writeBytes(read(resource));
    }
    return all.toByteArray();
  }

  private static byte[] read(String resource) {
    try (InputStream file = PageResources.class.getResourceAsStream("/page/" + resource)) {
      if (file == null) {
        throw new IllegalStateException("/page/" + resource + " is not on the class path");
      }
      return file.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
