/**
 * Generic access to the API server for Herald's command-line tool, which names objects by their URL
 * path and reads them as untyped JSON. Every login that needs more than a static credential goes
 * through kubectl.
 */
@NullMarked
package io.herald.commands.access;

import org.jspecify.annotations.NullMarked;
