package io.herald.lab;

import io.herald.lab.network.LabException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The resources that a lab has opened so far. All of them are closed in reverse order, even if one
 * fails or the thread is interrupted. Not thread-safe.
 */
public final class Opened implements AutoCloseable {
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  public <T extends AutoCloseable> T add(T resource) {
    resources.push(resource);
    return resource;
  }

  /**
   * Closes everything.
   *
   * @throws LabException with the first failure, after everything else is closed
   */
  @Override
  public void close() {
    var failures = closeEach();
    if (!failures.isEmpty()) {
      var first = failures.get(0);
      throw new LabException("taking the lab down: " + first.getMessage(), first);
    }
  }

  /**
   * Closes everything after a failure, and adds further failures to it as suppressed exceptions.
   */
  public void closeAfter(Exception cause) {
    // A resource that failed to start throws the same exception when it is closed.
    closeEach().stream().filter(failure -> failure != cause).forEach(cause::addSuppressed);
  }

  private List<Exception> closeEach() {
    var failures = new ArrayList<Exception>();
    boolean interrupted = Thread.interrupted();
    while (!resources.isEmpty()) {
      try {
        resources.pop().close();
      } catch (Exception e) {
        failures.add(e);
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return failures;
  }
}
