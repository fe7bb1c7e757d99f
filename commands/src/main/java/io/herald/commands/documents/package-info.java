/**
 * Reads Kubernetes objects from YAML or JSON files or from the API server, and checks them for
 * mistakes. CLI commands such as {@code herald check} and {@code herald plan} use this package; a
 * running speaker does not.
 */
@NullMarked
package io.herald.commands.documents;

import org.jspecify.annotations.NullMarked;
