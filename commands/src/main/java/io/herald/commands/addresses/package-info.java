/** The command {@code addresses}, which lists who has which address, and what is free. */
@NullMarked
package io.herald.commands.addresses;

import org.jspecify.annotations.NullMarked;
