/** The invariants that every test on a lab or a cluster checks. */
package io.herald.lab.invariants;
