package io.herald.image;

import com.sun.jna.NativeLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.pcap4j.core.Pcaps;

/** Runs in an image's root, and loads the native libraries in the ways that a speaker does. */
final class NativeLibrariesMain {

  private NativeLibrariesMain() {}

  public static void main(String[] arguments) throws IOException {
    System.out.println(System.getProperty("os.arch"));
    System.out.println(Pcaps.libVersion());
    NativeLibrary.getInstance("c").getFunction("setsockopt");
    try (Stream<Path> files = Files.list(Path.of(System.getProperty("java.home"), "lib"))) {
      for (Path library : files.filter(file -> file.toString().endsWith(".so")).toList()) {
        // System.load refuses a library that the runtime has already loaded for itself.
        NativeLibrary.getInstance(library.toString());
        System.out.println("loaded " + library.getFileName());
      }
    }
  }
}
