package io.herald.runtime;

import java.util.Locale;

/** Whether Herald runs on a JVM, or as a native executable that GraalVM has compiled. */
public enum RuntimeKind {
  JVM,
  NATIVE;

  /** Returns the kind of this process. GraalVM sets the system property in every executable. */
  public static RuntimeKind current() {
    return System.getProperty("org.graalvm.nativeimage.imagecode") == null ? JVM : NATIVE;
  }

  /**
   * Returns the size of a JVM's heap that holds as many objects as this runtime's heap of {@code
   * heapBytes}. Objects are larger in a native executable, because its references take eight bytes
   * instead of four.
   */
  public long equivalentJvmHeap(long heapBytes) {
    return this == NATIVE ? heapBytes / 4 * 3 : heapBytes;
  }

  /** Returns the name that {@code status} and the metrics show. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
