/**
 * The objects of the Kubernetes API as plain values. They have only the fields that the allocator's
 * decisions need, with the names that Kubernetes gives them.
 */
@NullMarked
package io.herald.model.snapshot;

import org.jspecify.annotations.NullMarked;
