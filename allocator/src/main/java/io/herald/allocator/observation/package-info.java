/** The allocator's inputs besides the Kubernetes API: speakers, other hosts and kube-proxies. */
@NullMarked
package io.herald.allocator.observation;

import org.jspecify.annotations.NullMarked;
