package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A row of the table of situations, described step by step, and the decision expected of it. The
 * plan's epoch is 5 throughout. Nodes: me, o(wner), s(tandby).
 */
final class Row {
  static final String ME = "me";
  private static final IpAddress ADDRESS = IpAddress.parse("192.168.1.210");

  private final String what;
  private Optional<Assignment> plan;
  private final Map<String, NodeStatus> peers = new HashMap<>();
  private final Set<String> unable = new HashSet<>();
  private boolean settled;
  private Optional<Claim> own = Optional.empty();
  private boolean resuming;
  private Optional<Claim> competitor = Optional.empty();
  private long seen;
  private LanProbeState probe = LanProbeState.NOT_PROBED;
  private boolean carrier = true;
  private boolean eligible = true;
  private final Set<String> better = new HashSet<>();
  private boolean outdone;
  private Decision expected = new Decision.StopAnswering("");

  private Row(String what, Optional<Assignment> plan) {
    this.what = what;
    this.plan = plan;
  }

  /** No Service holds the address. */
  static Row row(String what) {
    return new Row(what, Optional.empty());
  }

  /** The plan's candidates, the owner first. */
  static Row row(String what, String... candidates) {
    return row(what, List.of(candidates));
  }

  static Row row(String what, List<String> candidates) {
    return new Row(what, Optional.of(assignment(5, candidates)));
  }

  static Row row(String what, long epoch, String... candidates) {
    return new Row(what, Optional.of(assignment(epoch, List.of(candidates))));
  }

  /** Sets the plan's candidates, the owner first. */
  Row plan(long epoch, String... candidates) {
    plan = Optional.of(assignment(epoch, List.of(candidates)));
    return this;
  }

  Row owner(NodeStatus status) {
    return peer("o", status);
  }

  Row standby(NodeStatus status) {
    return peer("s", status);
  }

  Row peer(String node, NodeStatus status) {
    peers.put(node, status);
    return this;
  }

  /** The node is alive but has no interface for the address. */
  Row unable(String node) {
    unable.add(node);
    return this;
  }

  Row own(long epoch) {
    own = claim(ME, epoch);
    return this;
  }

  Row competitor(String node, long epoch) {
    competitor = claim(node, epoch);
    return seen(epoch);
  }

  Row ownInDoubt() {
    own = own.map(claim -> claim.markedInDoubt(true));
    return this;
  }

  Row competitorInDoubt() {
    competitor = competitor.map(claim -> claim.markedInDoubt(true));
    return this;
  }

  Row seen(long epoch) {
    seen = Math.max(seen, epoch);
    return this;
  }

  Row probe(LanProbeState said) {
    probe = said;
    return this;
  }

  Row ownerSettled() {
    settled = true;
    return this;
  }

  Row resumes() {
    resuming = true;
    return this;
  }

  Row noCarrier() {
    carrier = false;
    return this;
  }

  Row notEligible() {
    eligible = false;
    return this;
  }

  /** Another node can carry the traffic, and this node currently cannot. */
  Row better(String node) {
    better.add(node);
    return this;
  }

  /** Another node has been better than this one for longer than is tolerated. */
  Row outdoneBy(String node) {
    outdone = true;
    return better(node);
  }

  Row gives(Decision decision) {
    expected = decision;
    return this;
  }

  Decision expected() {
    return expected;
  }

  Situation situation() {
    return new Situation(
        ME,
        plan,
        peers,
        unable,
        settled,
        own,
        resuming,
        competitor,
        seen,
        probe,
        carrier,
        eligible,
        better,
        outdone);
  }

  static Assignment assignment(long epoch, List<String> nodes) {
    return new Assignment(
        ADDRESS,
        new TreeSet<>(),
        nodes.stream().map(node -> new Candidate(node, LinkSelection.ALL)).toList(),
        epoch);
  }

  static Optional<Claim> claim(String node, long epoch) {
    return Optional.of(new Claim(ADDRESS, node, epoch, true));
  }

  @Override
  public String toString() {
    return what;
  }
}
