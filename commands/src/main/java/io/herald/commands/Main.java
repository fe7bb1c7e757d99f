package io.herald.commands;

import io.herald.bootstrap.lifecycle.ExitCode;
import io.herald.commands.access.KubectlProxy;
import io.herald.runtime.RuntimeKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Entry point of {@code herald}. */
public final class Main {
  private Main() {}

  /** Runs the command line and exits with its status; see {@link ExitCode}. */
  public static void main(String[] arguments) {
    int status = ExitCode.SOFTWARE.status();
    try {
      String[] words =
          RuntimeKind.current() == RuntimeKind.NATIVE ? launch(ownName(), arguments) : arguments;
      status = HeraldCommand.commandLine(words).execute(words);
    } catch (OutOfMemoryError e) {
      System.err.println(
          "herald: out of memory; allow more, for example with %s-Xmx4g, or read fewer objects at once"
              .formatted(
                  RuntimeKind.current() == RuntimeKind.NATIVE
                      ? "the argument "
                      : "HERALD_JAVA_OPTIONS="));
    } catch (Throwable e) {
      // Catch everything to reach System.exit below. Otherwise threads that are still running could
      // keep the process alive.
      e.printStackTrace();
    }
    KubectlProxy.stopAll();
    System.exit(status);
  }

  /**
   * Lets the native executable act as a kubectl plugin, or as the plugin's shell completion,
   * depending on its file name. On a JVM, a launcher script does this.
   *
   * @return the arguments to run
   */
  static String[] launch(String fileName, String... arguments) {
    if (fileName.startsWith("kubectl")) {
      System.setProperty(HeraldCommand.NAME, "kubectl herald");
    }
    return fileName.startsWith("kubectl_complete-")
        ? Stream.concat(Stream.of("__complete"), Stream.of(arguments)).toArray(String[]::new)
        : arguments;
  }

  /** Returns the file name under which this process was started, which can be a symlink's. */
  private static String ownName() {
    try {
      String path =
          Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.ISO_8859_1)
              .split("\0", 2)[0];
      return path.substring(path.lastIndexOf('/') + 1);
    } catch (IOException procNotMounted) {
      return "herald";
    }
  }
}
