/**
 * The command {@code doctor}, and its checks of the speakers' settings and permissions, the
 * network, and other load balancers in the cluster.
 */
@NullMarked
package io.herald.commands.doctor;

import org.jspecify.annotations.NullMarked;
