package io.herald.cluster;

import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test class whose constructor or methods take the shared {@link TestCluster}. Skipped, with the
 * reason, where no cluster can be had.
 */
@Inherited
@Tag("cluster")
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SharedCluster.class)
public @interface OnCluster {
  /** Whether each test finds Herald installed; the others install what they need themselves. */
  boolean installed() default true;

  /**
   * On how many nodes, at least. The cluster has as many as the first class of its suite asks for.
   */
  int nodes() default 3;
}
