/**
 * Generic access to the API server for Herald's command-line tool, which names objects by their URL
 * path and reads them as untyped JSON.
 */
@NullMarked
package io.herald.commands.access;

import org.jspecify.annotations.NullMarked;
