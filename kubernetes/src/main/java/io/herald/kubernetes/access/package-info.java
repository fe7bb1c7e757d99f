/** Generic access to the API server for the CLI, by path and with untyped JSON. */
@NullMarked
package io.herald.kubernetes.access;

import org.jspecify.annotations.NullMarked;
