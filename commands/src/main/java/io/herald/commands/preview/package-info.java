/**
 * Predicts, without any I/O, which addresses and nodes the allocator would choose and which BGP
 * sessions would be reset. {@code check} and {@code plan} rely on it, and other commands use it
 * when the allocator does not answer.
 */
@NullMarked
package io.herald.commands.preview;

import org.jspecify.annotations.NullMarked;
