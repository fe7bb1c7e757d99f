/** The command {@code doctor}, and its checks of the installation. */
@NullMarked
package io.herald.commands.doctor;

import org.jspecify.annotations.NullMarked;
