package io.herald.bootstrap.downing;

import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.util.Version;
import io.herald.actors.replication.Members;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a speaker from the cluster if it joins with a release before 0.0.2, which cannot read
 * this cluster's plan.
 */
public final class OldReleases {
  private static final Logger log = LoggerFactory.getLogger(OldReleases.class);

  /**
   * The oldest {@code akka.cluster.app-version} that may join the cluster. Herald 0.0.2 reports
   * this version.
   */
  private static final Version MIN_VERSION = new Version("2.1.0");

  private final Cluster cluster;

  public OldReleases(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Marks a member as down if it runs a release before 0.0.2 and joined after this speaker. */
  public void removeFrom(CurrentClusterState state) {
    Members.byAge(state).stream().filter(this::isTooOld).forEach(this::refuse);
  }

  private boolean isTooOld(Member member) {
    var self = cluster.selfMember();
    return member.appVersion().compareTo(MIN_VERSION) < 0
        && !member.status().equals(MemberStatus.down())
        && self.status().equals(MemberStatus.up())
        && self.isOlderThan(member);
  }

  private void refuse(Member member) {
    log.atWarn()
        .addKeyValue("host", Members.host(member))
        .log(
            "refused a speaker of a release that is too old: to downgrade, install version 0.0.2"
                + " first, then the older release (docs/upgrade.md)");
    cluster.down(member.address());
  }
}
