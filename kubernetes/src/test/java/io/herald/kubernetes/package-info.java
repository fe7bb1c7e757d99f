/** A small API server, and tests of the whole connection against it. */
@org.jspecify.annotations.NullUnmarked
package io.herald.kubernetes;
