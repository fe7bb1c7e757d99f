/** The command {@code preflight}, which tests that Herald would work before it replaces MetalLB. */
@NullMarked
package io.herald.commands.migration;

import org.jspecify.annotations.NullMarked;
