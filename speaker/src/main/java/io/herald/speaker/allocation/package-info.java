/** Connects the allocator to the Kubernetes API and kube-proxy, and reports when it fails. */
@NullMarked
package io.herald.speaker.allocation;

import org.jspecify.annotations.NullMarked;
