/** The status page, which shows the cluster in a browser. */
@NullMarked
package io.herald.speaker.page;

import org.jspecify.annotations.NullMarked;
