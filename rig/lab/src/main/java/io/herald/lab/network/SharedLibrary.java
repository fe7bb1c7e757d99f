package io.herald.lab.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Compiles a C source file from the class path into a library for {@code LD_PRELOAD}. */
public final class SharedLibrary {
  private SharedLibrary() {}

  /** Compiles the resource {@code source} in the package of {@code owner} to {@code library}. */
  public static Path compile(Class<?> owner, String source, Path library) {
    try (var text = Objects.requireNonNull(owner.getResourceAsStream(source))) {
      var program = Files.createDirectories(library.getParent()).resolve(source);
      Files.write(program, text.readAllBytes());
      var compiler =
          new ProcessBuilder(
                  "cc", "-shared", "-fPIC", "-O2", "-o", library.toString(), program.toString())
              .inheritIO()
              .start();
      if (Patience.waitFor(compiler, "cc") != 0) {
        throw new LabException(source + " cannot be compiled");
      }
      return library;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("interrupted while compiling " + source, e);
    }
  }
}
