/** The commands that read configuration files: {@code check}, {@code plan} and {@code convert}. */
@NullMarked
package io.herald.commands.check;

import org.jspecify.annotations.NullMarked;
