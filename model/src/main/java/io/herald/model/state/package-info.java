/**
 * The JSON document that a speaker serves at {@code /state}, and that the commands read. The
 * components of the document's records are mapped to JSON by their names, so they must not be
 * renamed.
 */
@NullMarked
package io.herald.model.state;

import org.jspecify.annotations.NullMarked;
