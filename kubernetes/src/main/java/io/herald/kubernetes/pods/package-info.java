/**
 * The API requests that every speaker makes, such as finding the other speaker pods. They use a
 * minimal HTTPS client, so that most speakers need not load the Kubernetes client library, which
 * takes about 25 MB of memory.
 */
@NullMarked
package io.herald.kubernetes.pods;

import org.jspecify.annotations.NullMarked;
