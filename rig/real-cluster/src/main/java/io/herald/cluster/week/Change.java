package io.herald.cluster.week;

import java.util.Locale;

/** What people do to a cluster in an ordinary week. {@link Week} carries each change out. */
public enum Change {
  UPDATE("%s is updated"),
  RECREATE("%s is updated with Recreate"),
  SCALE("%s is scaled up and down"),
  DELETE_POD("a pod of %s is deleted"),
  VANISH("a pod of %s vanishes without closing its connections"),
  SLOW_START("%s is updated and starts slowly"),
  SWITCH_SELECTOR("the selector of %s is switched"),
  JOB("a job has the labels of %s"),
  PORT("%s gains or loses a port"),
  SHARE("%s starts or stops sharing its address"),
  PREFER_NODE("%s prefers a node"),
  /** This change and the following ones affect the whole cluster instead of one application. */
  CORDON("%s is cordoned"),
  ADD_NODE("a node is added"),
  UPDATE_SPEAKERS("the speakers are updated");

  private final String text;

  Change(String text) {
    this.text = text;
  }

  /** Returns a description of the change to this application or node. */
  public String on(String subject) {
    return text.formatted(subject);
  }

  public boolean concernsOneApplication() {
    return compareTo(CORDON) < 0;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
