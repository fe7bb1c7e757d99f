/**
 * Tests of the files in {@code manifests/}: strict parsing, and the schemas and rules of the CRDs.
 */
@NullMarked
package io.herald.lab.manifests;

import org.jspecify.annotations.NullMarked;
