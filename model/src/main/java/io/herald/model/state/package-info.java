/**
 * A speaker's state: its latest copy of the cluster's data, and the JSON document that it serves at
 * {@code /state} and that the commands read. The components of the document's records are mapped to
 * JSON by their names, so they must not be renamed.
 */
@NullMarked
package io.herald.model.state;

import org.jspecify.annotations.NullMarked;
