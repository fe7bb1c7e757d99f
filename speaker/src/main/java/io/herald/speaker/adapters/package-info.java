/**
 * Adapters between modules that do not depend on each other, such as the DHCP client and the packet
 * I/O, and relays that pass events from long-lived components to actors.
 */
@NullMarked
package io.herald.speaker.adapters;

import org.jspecify.annotations.NullMarked;
