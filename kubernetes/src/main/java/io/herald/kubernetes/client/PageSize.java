package io.herald.kubernetes.client;

/**
 * How many objects to list at once, so that a page arrives within about a second even when others
 * have put large texts into the objects. Not thread-safe.
 */
final class PageSize {

  /** Small, so that the first page is short even where objects are long. */
  private static final int FIRST = 20;

  private static final int MIN_OBJECTS = 10;
  private static final int MAX_OBJECTS = 500;

  /** In characters. */
  private static final long WANTED = 2 << 20;

  private int size = FIRST;

  int next() {
    return size;
  }

  /**
   * Takes note of a page.
   *
   * @param length of all objects, in characters
   */
  void was(int objects, long length) {
    long fitting = objects == 0 ? MAX_OBJECTS : WANTED * objects / Math.max(1, length);
    size = (int) Math.max(MIN_OBJECTS, Math.min(MAX_OBJECTS, fitting));
  }
}
