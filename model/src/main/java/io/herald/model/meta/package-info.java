/** References to Kubernetes objects, and selectors for their labels. */
@NullMarked
package io.herald.model.meta;

import org.jspecify.annotations.NullMarked;
