/**
 * Forms the speakers' cluster with Akka Management Cluster Bootstrap. A custom join decider avoids
 * waiting forever for a powered-off node. Akka's configuration is also derived here.
 */
@NullMarked
package io.herald.bootstrap.forming;

import org.jspecify.annotations.NullMarked;
