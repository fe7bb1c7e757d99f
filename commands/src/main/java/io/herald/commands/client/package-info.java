/**
 * Finds Herald in a cluster, and queries its speakers, its allocator and the API server. The
 * package also has the base class of the commands that need such a client, and the command {@code
 * token}, which prints the client's token for the speakers' management port.
 */
@NullMarked
package io.herald.commands.client;

import org.jspecify.annotations.NullMarked;
