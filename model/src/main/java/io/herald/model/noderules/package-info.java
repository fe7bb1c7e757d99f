/**
 * The values for those features of Herald's nftables rules that do not depend on spreading:
 * skipping the pods of dead nodes, answering ping, using virtual MAC addresses, and sending replies
 * to a pool's gateway.
 */
@NullMarked
package io.herald.model.noderules;

import org.jspecify.annotations.NullMarked;
