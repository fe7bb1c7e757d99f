/**
 * The plan: which node announces which address, which nodes stand by, and with which epoch. The
 * allocator writes it, every speaker has all of it, and announcers and takeover follow it. A plan
 * is immutable, and its version tells without a clock which of two is newer.
 */
@NullMarked
package io.herald.model.plan;

import org.jspecify.annotations.NullMarked;
