/**
 * The report that each speaker replicates about its node: its interfaces, the results of its health
 * checks, and the state of its nftables rules. The package also has the classes that compare nodes
 * by these reports.
 */
@NullMarked
package io.herald.model.report;

import org.jspecify.annotations.NullMarked;
