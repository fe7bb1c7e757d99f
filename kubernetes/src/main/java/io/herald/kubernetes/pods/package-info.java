/**
 * The API requests that every speaker makes, such as finding the other speaker pods. They avoid the
 * client library, which takes about 25 MB and is loaded only by the allocator.
 */
@NullMarked
package io.herald.kubernetes.pods;

import org.jspecify.annotations.NullMarked;
