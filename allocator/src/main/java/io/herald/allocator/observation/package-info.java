/**
 * Tracks what the allocator cannot read from the Kubernetes API: which speakers are alive, which
 * addresses other hosts use, and whether the nodes' kube-proxies are up to date.
 */
@NullMarked
package io.herald.allocator.observation;

import org.jspecify.annotations.NullMarked;
