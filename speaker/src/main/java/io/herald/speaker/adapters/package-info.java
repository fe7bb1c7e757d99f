/**
 * Connects modules that do not depend on each other, such as the DHCP client and the packet
 * capture.
 */
@NullMarked
package io.herald.speaker.adapters;

import org.jspecify.annotations.NullMarked;
