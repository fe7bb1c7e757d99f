/**
 * Adds to the API server's snapshot what Herald has observed over time about nodes, their cordons
 * and their kube-proxies.
 */
@NullMarked
package io.herald.placement.history;

import org.jspecify.annotations.NullMarked;
