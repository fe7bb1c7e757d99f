/**
 * Tools for the container image build, which prepare the jars, determine the JDK modules that they
 * need, and generate the native executable's metadata.
 */
@NullMarked
package io.herald.image;

import org.jspecify.annotations.NullMarked;
