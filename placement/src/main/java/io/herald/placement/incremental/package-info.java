/**
 * What the small passes have in common. A small pass decides again only for the Services that have
 * changed.
 */
@NullMarked
package io.herald.placement.incremental;

import org.jspecify.annotations.NullMarked;
