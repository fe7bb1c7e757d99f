/**
 * Maintains the features that concern only this node: virtual MAC addresses, and replies through a
 * pool's gateway.
 */
@NullMarked
package io.herald.datapath.local;

import org.jspecify.annotations.NullMarked;
