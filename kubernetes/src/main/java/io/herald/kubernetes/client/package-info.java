/** The HTTP connection to the Kubernetes API: credentials, TLS, timeouts and error handling. */
@NullMarked
package io.herald.kubernetes.client;

import org.jspecify.annotations.NullMarked;
