/**
 * Publishes Kubernetes events about this speaker's node, such as the warning about a premature
 * takeover.
 */
@NullMarked
package io.herald.speaker.events;

import org.jspecify.annotations.NullMarked;
