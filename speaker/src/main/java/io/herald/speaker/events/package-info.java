/** Publishes Kubernetes events about this speaker's node. */
@NullMarked
package io.herald.speaker.events;

import org.jspecify.annotations.NullMarked;
