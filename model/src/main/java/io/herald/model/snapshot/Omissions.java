package io.herald.model.snapshot;

/**
 * The parts of a {@link Service} that Herald has not kept, to limit its memory use. The
 * corresponding fields of the Service are empty.
 *
 * @param labels whether the labels are unknown, so that no selector can be evaluated
 * @param ports whether the ports are unknown, so that a conflict on a shared address cannot be
 *     ruled out
 * @param overBudget whether the Service's namespace exceeds its memory limit, and the Service has
 *     only the fields that it needs to retain its addresses. What it requests, such as a pool or an
 *     address, is then unknown
 */
public record Omissions(boolean labels, boolean ports, boolean overBudget) {
  public static final Omissions NONE = new Omissions(false, false, false);
  public static final Omissions OVER_BUDGET = new Omissions(true, true, true);
}
