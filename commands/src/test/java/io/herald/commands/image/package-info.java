/**
 * Tools for the container image build, which determine the JDK modules that its Java runtime needs.
 */
@NullMarked
package io.herald.commands.image;

import org.jspecify.annotations.NullMarked;
