package io.herald.cluster.week;

import java.util.Locale;

/** What happens to a cluster in an ordinary week. {@link Week} carries each change out. */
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
  FLAP("the readiness of a pod of %s flaps"),
  BUSY("a pod of %s is busy"),
  LOSSY_CLIENT("clients of %s lose packets"),
  LOSSY_RELABELLED("clients of relabelled pods of %s lose packets"),
  STALLED_CLIENT("clients of %s do not read"),
  /** This change and the following ones affect the whole cluster instead of one application. */
  CORDON("%s is cordoned"),
  ADD_NODE("a node is added"),
  UPDATE_SPEAKERS("the speakers are updated"),
  SILENCE("%s is silent"),
  SILENCES("%s is silent repeatedly"),
  CARRIER("%s loses its carrier"),
  PAUSE_SPEAKER("the speaker of %s is paused"),
  PAUSE_KUBELET("the kubelet of %s is paused"),
  PAUSE_PROXY("the proxy of %s is paused"),
  DROP_PROBES("%s drops the probes"),
  API_AWAY("the API server is away");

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

  boolean appliesTo(Application application) {
    return switch (this) {
      case BUSY, LOSSY_CLIENT, LOSSY_RELABELLED, STALLED_CLIENT ->
          application.traffic() != Application.Traffic.UDP;
      default -> concernsOneApplication();
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
