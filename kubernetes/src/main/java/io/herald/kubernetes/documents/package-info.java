/** Reads a cluster's objects from YAML or JSON files or from the API server, for the CLI. */
@NullMarked
package io.herald.kubernetes.documents;

import org.jspecify.annotations.NullMarked;
