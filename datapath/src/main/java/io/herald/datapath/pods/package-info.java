/** Keeps clients away from pods that have failed or ended. Start with {@code PodRules}. */
@NullMarked
package io.herald.datapath.pods;

import org.jspecify.annotations.NullMarked;
