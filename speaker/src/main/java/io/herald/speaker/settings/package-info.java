/**
 * The settings of a speaker, which are read once at startup into a tree of records. {@code
 * herald-settings.conf} is the only list of keys, defaults and explanations. {@link
 * io.herald.speaker.settings.SettingsReference} generates the manual's reference page from it.
 */
@NullMarked
package io.herald.speaker.settings;

import org.jspecify.annotations.NullMarked;
