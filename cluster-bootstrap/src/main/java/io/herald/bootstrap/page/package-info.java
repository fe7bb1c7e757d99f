/** The status page, which shows the cluster in a browser. */
@NullMarked
package io.herald.bootstrap.page;

import org.jspecify.annotations.NullMarked;
