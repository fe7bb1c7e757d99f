/**
 * The operator's configuration as plain values, from the v0.9 ConfigMap or the custom resources of
 * group {@code metallb.io}.
 */
@NullMarked
package io.herald.model.config;

import org.jspecify.annotations.NullMarked;
