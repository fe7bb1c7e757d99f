package io.herald.image;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Writes the inputs of GraalVM's {@code native-image} that depend on the program's code.
 *
 * <p>Arguments: the program's class path, the list of what the libraries need, the metadata file to
 * write, and the file of options to write.
 */
final class NativeMetadataMain {
  private NativeMetadataMain() {}

  public static void main(String[] arguments) throws IOException {
    var program = Stream.of(arguments[0].split(File.pathSeparator)).map(Path::of).toList();
    var metadata = new NativeMetadata(program, Path.of(arguments[1]));
    Files.writeString(Path.of(arguments[2]), metadata.registrations().json().toString());
    Files.writeString(
        Path.of(arguments[3]),
        "--exact-reachability-metadata=" + String.join(",", metadata.strictPackages()) + "\n");
  }
}
