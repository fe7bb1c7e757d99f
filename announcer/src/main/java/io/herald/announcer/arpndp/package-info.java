/**
 * The ARP and NDP protocols: replies to requests, gratuitous announcements, and probes for
 * conflicts. These classes open no sockets.
 */
@NullMarked
package io.herald.announcer.arpndp;

import org.jspecify.annotations.NullMarked;
