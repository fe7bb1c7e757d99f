/** The settings that the packages of this module share. */
@NullMarked
package io.herald.bootstrap;

import org.jspecify.annotations.NullMarked;
