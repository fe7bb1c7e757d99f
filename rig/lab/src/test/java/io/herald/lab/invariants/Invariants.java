package io.herald.lab.invariants;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Fails a test if, on any lab or cluster of this process, two Services without a common sharing key
 * get the same address, several nodes keep answering for an address, or a speaker exits unasked or
 * logs an error. Violations that match the test's {@link ExpectedFaults} are ignored. JUnit applies
 * this extension to every test, and also calls it after a failure or a timeout.
 */
public final class Invariants
    implements BeforeTestExecutionCallback,
        AfterTestExecutionCallback,
        AfterEachCallback,
        AfterAllCallback {
  private static final int MAX_SHOWN = 10;

  private static final List<Runnable> INSPECTIONS = new CopyOnWriteArrayList<>();
  private static final List<Runnable> FINAL_INSPECTIONS = new CopyOnWriteArrayList<>();
  private static final Queue<String> VIOLATIONS = new ConcurrentLinkedQueue<>();

  /**
   * The faults that the previous test expected. They can go on until the next test has set up its
   * state.
   */
  private static volatile List<String> lingering = List.of();

  public static void report(String violation) {
    VIOLATIONS.add(violation);
  }

  /**
   * Registers a task that reports new violations. It runs around each test, and a last time when
   * the result is closed.
   */
  public static AutoCloseable inspectRegularly(Runnable inspection) {
    return register(INSPECTIONS, inspection);
  }

  /**
   * Registers a task that sends packets, and so must not run during a test or its setup. It runs
   * before and after the teardown of each test that has passed, and when the returned handle is
   * closed.
   */
  static AutoCloseable inspectAfterTests(Runnable inspection) {
    return register(FINAL_INSPECTIONS, inspection);
  }

  private static AutoCloseable register(List<Runnable> inspections, Runnable inspection) {
    inspections.add(inspection);
    return () -> {
      inspections.remove(inspection);
      inspection.run();
    };
  }

  @Override
  public void beforeTestExecution(ExtensionContext context) {
    inspect(lingering);
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    inspectIfPassed(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    inspectIfPassed(context);
    lingering =
        Stream.<Optional<ExpectedFaults>>of(
                AnnotationSupport.findAnnotation(context.getTestMethod(), ExpectedFaults.class),
                AnnotationSupport.findAnnotation(context.getTestClass(), ExpectedFaults.class))
            .flatMap(Optional::stream)
            .flatMap(expected -> Stream.of(expected.value()))
            .toList();
    verify(lingering);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    verify(lingering);
  }

  /** Throws if there are violations that match none of the patterns, and forgets them. */
  public static void verify(List<String> expected) {
    inspect(expected);
    List<String> found = Stream.generate(VIOLATIONS::poll).takeWhile(Objects::nonNull).toList();
    if (!found.isEmpty()) {
      throw new AssertionError(
          "Violations of invariants (%d):%n%s"
              .formatted(
                  found.size(), found.stream().limit(MAX_SHOWN).collect(Collectors.joining("\n"))));
    }
  }

  /** Runs the inspections only if the test passed, because a failed test may not undo its fault. */
  private static void inspectIfPassed(ExtensionContext context) {
    if (context.getExecutionException().isEmpty()) {
      inspectSettledState();
    }
  }

  /** Runs the inspections that otherwise run only after a test. */
  public static void inspectSettledState() {
    FINAL_INSPECTIONS.forEach(Runnable::run);
  }

  private static void inspect(List<String> expected) {
    INSPECTIONS.forEach(Runnable::run);
    expected.forEach(pattern -> VIOLATIONS.removeIf(Pattern.compile(pattern).asPredicate()));
  }
}
