/** The commands {@code install} and {@code uninstall}. */
@NullMarked
package io.herald.commands.install;

import org.jspecify.annotations.NullMarked;
