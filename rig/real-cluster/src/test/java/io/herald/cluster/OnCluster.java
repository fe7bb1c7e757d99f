package io.herald.cluster;

import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** A test class whose constructor or methods take the shared {@link TestCluster}. */
@Inherited
@Tag("cluster")
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SharedCluster.class)
public @interface OnCluster {
  /** Whether Herald is installed before each test. Otherwise the tests install what they need. */
  boolean installed() default true;

  /** The minimum number of nodes. A shared cluster that has fewer is replaced. */
  int nodes() default 3;
}
