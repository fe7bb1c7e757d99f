package io.herald.kubernetes.client;

/**
 * Adapts the page size of a list, so that a page arrives within about a second even if the objects
 * are large. Not thread-safe.
 */
final class PageSize {

  /** The first page is small, because the size of the objects is not known yet. */
  private static final int FIRST = 20;

  private static final int MIN_OBJECTS = 10;
  private static final int MAX_OBJECTS = 500;

  /** The target length of a page, in characters. */
  private static final long TARGET_LENGTH = 2 << 20;

  private int size = FIRST;

  int next() {
    return size;
  }

  /** Records a page and its length in characters. */
  void update(int objects, long length) {
    long fitting = objects == 0 ? MAX_OBJECTS : TARGET_LENGTH * objects / Math.max(1, length);
    size = (int) Math.max(MIN_OBJECTS, Math.min(MAX_OBJECTS, fitting));
  }
}
