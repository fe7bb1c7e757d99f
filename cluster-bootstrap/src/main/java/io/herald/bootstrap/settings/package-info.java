/**
 * The settings of a speaker, read once into a tree of records. {@code herald-settings.conf} is the
 * only list of keys, defaults and explanations. {@link
 * io.herald.bootstrap.settings.SettingsReference} generates the reference page from it.
 */
@NullMarked
package io.herald.bootstrap.settings;

import org.jspecify.annotations.NullMarked;
