package io.herald.kubernetes.client;

/**
 * Chooses how many objects to request in each page of a list. It aims at about 2 MB per page, so
 * that a page arrives within about a second even if the objects are large. Not thread-safe.
 */
final class PageSize {

  /**
   * The number of objects in the first page. It is small because the size of the objects is not
   * known yet.
   */
  private static final int FIRST = 20;

  private static final int MIN_OBJECTS = 10;
  private static final int MAX_OBJECTS = 500;

  /** The target length of a page, in characters. */
  private static final long TARGET_LENGTH = 2 << 20;

  private int size = FIRST;

  int next() {
    return size;
  }

  /**
   * Adapts the size of the next page to the page just received, which had {@code objects} objects
   * in {@code length} characters.
   */
  void update(int objects, long length) {
    long fitting = objects == 0 ? MAX_OBJECTS : TARGET_LENGTH * objects / Math.max(1, length);
    size = (int) Math.max(MIN_OBJECTS, Math.min(MAX_OBJECTS, fitting));
  }
}
