package io.herald.datapath.kernel;

import io.herald.datapath.kernel.script.NftNames;
import io.herald.datapath.kernel.script.SetChange;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the {@code nft} program to change and read Herald's own nftables tables. Thread-safe.
 *
 * <p>Herald's image contains nft 1.0.6 on purpose, because newer versions write sets that crash the
 * older nft in kube-proxy's image.
 */
public final class Nft {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * Runs {@code /usr/sbin/nft}, which is the program's path both in Herald's image and on Debian.
   */
  public static final Nft INSTALLED =
      new Nft(
          (input, arguments) -> execute(List.of("/usr/sbin/nft"), TIMEOUT, input, arguments),
          NfTables::exists,
          NfTables::change);

  private static final int MAX_MESSAGE = 300;
  private static final String ERROR = "Error: ";

  /** The exit status after a segmentation fault: 128 plus the number of SIGSEGV. */
  private static final int CRASHED = 139;

  private static final Pattern TABLE =
      Pattern.compile("(?m)^table (\\w+ " + NftNames.TABLE_PREFIX + "\\d+) \\{$");

  /**
   * Runs nft with the given standard input and arguments, and returns its output. Tests supply a
   * fake.
   */
  interface Program {
    String run(String input, String... arguments) throws IOException, InterruptedException;
  }

  /**
   * A suffix for nft scripts that creates a temporary table and lists its empty set. When a script
   * ends by listing a set, nft 1.0.6 does not read the node's other sets, which can crash it. The
   * kernel deletes the temporary table when nft exits. That needs Linux 5.12, so the suffix is used
   * only after nft has crashed once.
   */
  private static final String ISOLATION =
      """
      add table ip herald-scratch-%1$d { flags owner; }
      add set ip herald-scratch-%1$d nothing { type mark; }
      list set ip herald-scratch-%1$d nothing
      """;

  private static final class CrashException extends IOException {
    CrashException() {
      super(message(CRASHED, ""));
    }
  }

  private final Program program;
  private final Predicate<String> knownTables;
  private final Predicate<List<SetChange>> netlink;
  private volatile boolean isolated;

  /**
   * Creates an instance that starts nft with the given command line. Tests use this to run nft in
   * another network namespace.
   */
  public Nft(List<String> command) {
    this(command, TIMEOUT);
  }

  Nft(List<String> command, Duration timeout) {
    this((input, arguments) -> execute(command, timeout, input, arguments));
  }

  Nft(Program program) {
    this(program, table -> false, changes -> false);
  }

  Nft(Program program, Predicate<String> knownTables, Predicate<List<SetChange>> netlink) {
    this.netlink = netlink;
    this.program = program;
    this.knownTables = knownTables;
  }

  /**
   * Returns true if a netlink query confirms that an nftables table exists, which is much cheaper
   * than starting nft. False means that the table is missing or that no query was possible.
   */
  public boolean isKnownToExist(String table) {
    return knownTables.test(table);
  }

  /**
   * Tries to change sets of addresses in one netlink transaction, which is much cheaper than
   * starting nft. If the result is false, nothing has changed, and the caller must apply a script
   * instead.
   */
  public boolean tryChange(List<SetChange> changes) {
    return netlink.test(changes);
  }

  /**
   * Applies an nftables script in one transaction. The script must declare every table and set that
   * it uses.
   */
  public void apply(String script) throws IOException, InterruptedException {
    load(script, "--file", "-");
  }

  /**
   * Applies a script in one transaction, and keeps nft from reading tables that are not Herald's.
   * Normally, nft 1.0.6 reads all of the node's chains and sets before it changes anything. That is
   * slow with many Services, and it crashes on sets that nft 1.1.2 or later wrote. If a script ends
   * by listing a set, nft reads only that set, so this method appends such a command.
   *
   * @param smallSet the set to list, as its family, table and name. The script must declare it
   */
  public void apply(String script, String smallSet) throws IOException, InterruptedException {
    program.run(script + "list set " + smallSet + "\n", "--file", "-");
  }

  /** Has the kernel check a script without applying it. */
  public void check(String script) throws IOException, InterruptedException {
    load(script, "--check", "--file", "-");
  }

  private void load(String script, String... arguments) throws IOException, InterruptedException {
    if (!isolated) {
      try {
        program.run(script, arguments);
        return;
      } catch (CrashException e) {
        isolated = true;
      }
    }
    program.run(script + ISOLATION.formatted(Thread.currentThread().getId()), arguments);
  }

  /**
   * Returns the {@code herald-spread-N} tables that exist in the kernel, each with its nftables
   * family, as in "ip herald-spread-1".
   */
  public Set<String> tables() throws IOException, InterruptedException {
    // Use "list flowtables", which prints the header of every table and reads no set elements.
    // "list tables" would read every element of every set, and exceed the container's memory limit.
    return TABLE
        .matcher(program.run("", "list", "flowtables"))
        .results()
        .map(match -> match.group(1))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the output of {@code nft list set} for a set in a table of the given nftables family.
   */
  public String list(String family, String table, String set)
      throws IOException, InterruptedException {
    return program.run("", "list", "set", family, table, set);
  }

  private static String execute(
      List<String> command, Duration timeout, String input, String... arguments)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(Stream.concat(command.stream(), Stream.of(arguments)).toList())
            .redirectErrorStream(true)
            .start();
    long startedAt = System.nanoTime();
    var deadline =
        process
            .onExit()
            .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
            .exceptionally(
                overdue -> {
                  // Kill the process through its handle, because Process.destroyForcibly would also
                  // close the output stream that is being read.
                  process.toHandle().destroyForcibly();
                  return process;
                });
    try (InputStream output = process.getInputStream()) {
      // Write the whole input before reading the output. This cannot deadlock, because nft reads
      // all of its input before it writes anything.
      try (OutputStream script = process.getOutputStream()) {
        script.write(input.getBytes(StandardCharsets.UTF_8));
      } catch (IOException e) {
        // Ignore the broken pipe. nft has exited early, and its output, read below, says why.
      }
      String text = new String(output.readAllBytes(), StandardCharsets.UTF_8);
      int status = process.waitFor();
      if (status == CRASHED) {
        throw new CrashException();
      } else if (status != 0) {
        boolean late = System.nanoTime() - startedAt >= timeout.toNanos();
        throw new IOException(
            late
                ? "nft did not finish within "
                    + timeout.toSeconds()
                    + " s; the node may be overloaded"
                : message(status, text));
      }
      return text;
    } finally {
      deadline.cancel(false);
      process.destroyForcibly();
    }
  }

  /**
   * Returns the error message for a failed run of nft. It quotes the first error in the output, and
   * the line of the script that caused it.
   */
  static String message(int status, String output) {
    if (status == CRASHED) {
      return "nft ended with status 139 (a crash), most likely because the node's ruleset has sets"
          + " that a newer nft wrote, as on Debian 13 and Fedora 42; replace the named sets"
          + " and maps in \"nft list ruleset\" with anonymous ones, or do not spread on this node";
    }
    String first =
        output
            .lines()
            // Skip the lines before the first error. If a script lists a set, nft prints that set
            // before the kernel rejects the transaction.
            .dropWhile(line -> output.contains(ERROR) && !line.contains(ERROR))
            .limit(2)
            .collect(Collectors.joining(": "))
            .replaceFirst("^/dev/stdin:\\S+ ", "");
    return "nft ended with status "
        + status
        + ": "
        + first.substring(0, Math.min(first.length(), MAX_MESSAGE));
  }
}
