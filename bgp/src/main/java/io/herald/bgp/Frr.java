package io.herald.bgp;

import io.herald.bgp.ConfigDiff.Change;
import io.herald.bgp.Part.Daemon;
import io.herald.bgp.VtyClient.Answer;
import io.herald.bgp.VtyClient.Rejection;
import io.herald.model.redaction.SecretText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to FRR's daemons bgpd and bfdd, which applies Herald's configuration and tracks what
 * FRR has of it. After a daemon has restarted, the methods that talk to it throw an {@link
 * IOException}, and the caller must connect again.
 */
final class Frr implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Frr.class);

  private final Map<Daemon, VtyClient> daemons = new EnumMap<>(Daemon.class);
  private final AppliedParts applied;

  private static final Pattern UP_TO_8_4 = Pattern.compile("frr version (7|8\\.[0-4])\\b.*");

  /**
   * The maximum number of times that {@link #apply} sends a diff and reads the result. One round
   * may not suffice, because a command can remove other lines as a side effect, which the next
   * round restores.
   */
  private static final int MAX_ROUNDS = 4;

  /**
   * The number of {@code network} lines that are sent to bgpd without waiting for an answer.
   * Waiting for each would be slow, because a round trip takes milliseconds on a busy node.
   */
  static final int BATCH_SIZE = 200;

  private final int maxBatchSize;
  private final Path bfddSocket;
  private final Path watchfrrSocket;
  private final Duration timeout;

  private Frr(Path sockets, Duration timeout, int maxBatchSize, boolean exclusive) {
    this.applied = new AppliedParts(exclusive);
    this.maxBatchSize = maxBatchSize;
    this.bfddSocket = sockets.resolve("bfdd.vty");
    this.watchfrrSocket = sockets.resolve("watchfrr.vty");
    this.timeout = timeout;
  }

  /**
   * Connects to FRR's daemons and reads their running configuration.
   *
   * @param sockets the directory with the daemons' sockets
   * @param maxBatchSize how many {@code network} lines are sent without waiting for an answer
   * @param exclusive whether only Herald uses this FRR
   */
  static Frr connect(Path sockets, Duration timeout, int maxBatchSize, boolean exclusive)
      throws IOException {
    Frr frr = new Frr(sockets, timeout, maxBatchSize, exclusive);
    try {
      frr.daemons.put(Daemon.BGPD, VtyClient.connect(sockets.resolve("bgpd.vty"), timeout));
      frr.connectBfdd();
      frr.read();
      return frr;
    } catch (IOException | RuntimeException e) {
      frr.close();
      throw e;
    }
  }

  /**
   * Connects to bfdd if it is running and not connected yet. A failure is ignored, because only
   * nodes that use BFD need bfdd.
   */
  private void connectBfdd() {
    if (!daemons.containsKey(Daemon.BFDD) && Files.exists(bfddSocket)) {
      try {
        daemons.put(Daemon.BFDD, VtyClient.connect(bfddSocket, timeout));
      } catch (IOException e) {
        log.debug("cannot connect to bfdd", e);
      }
    }
  }

  /** Reads the running configuration again, because it may have been changed externally. */
  void read() throws IOException {
    StringBuilder text = new StringBuilder();
    for (VtyClient daemon : daemons.values()) {
      text.append(daemon.ask("show running-config").text()).append('\n');
    }
    applied.update(text.toString());
  }

  /**
   * Returns whether watchfrr is still starting the daemons and loading their configuration files.
   * Only an FRR installed on the node has watchfrr; Herald's own reads no files.
   */
  boolean isStarting() {
    if (!Files.exists(watchfrrSocket)) {
      return false;
    }
    try (VtyClient watchfrr = VtyClient.connect(watchfrrSocket, timeout)) {
      return watchfrr.ask("show watchfrr").text().contains("restart running");
    } catch (IOException e) {
      log.debug("cannot query watchfrr", e);
      return false;
    }
  }

  /** Returns whether FRR has no BGP configuration, perhaps because it is still starting. */
  boolean isBlank() {
    return foreignInstances().isEmpty() && applied.all().isEmpty();
  }

  /**
   * Returns whether FRR is version 8.4 or older, and so has a bug in the prefix index that speeds
   * up route maps. Removing one prefix list entry drops its prefix from the index, even if another
   * entry has the same prefix. Herald turns the index off only in these versions, because FRR 10
   * denies every route without it.
   */
  boolean hasFaultyPrefixIndex() {
    return applied.shown().in(List.of()).stream().anyMatch(UP_TO_8_4.asMatchPredicate());
  }

  /**
   * Returns the changes that FRR needs to reach the desired configuration. It uses the last {@link
   * #read}, and sends nothing.
   */
  List<Change> differences(List<Part> desired) {
    return applied.diff(desired).all();
  }

  /** Returns the BGP instances that Herald does not own, by VRF. */
  Map<String, ForeignInstance> foreignInstances() {
    return applied.foreignInstances();
  }

  /**
   * A piece of configuration that could not be applied: FRR rejected it, still lacks it, or did not
   * remove it.
   *
   * @param text the message for users, without passwords
   */
  record Refusal(Part part, String text) {
    /**
     * Returns whether a change concerns the refused configuration itself or, if a neighbor was
     * refused, one of Herald's settings for that neighbor. Such a change is neither sent nor
     * reported separately.
     */
    boolean covers(Change change) {
      Part other = change.part();
      return other.key().equals(part.key())
          || (part.kind() == Part.Kind.NEIGHBOR && !other.kind().isExtra() && other.isWithin(part));
    }
  }

  /**
   * Changes FRR's configuration to {@code desired}, and returns what could not be applied. It sends
   * the diff and reads the result up to four times, until nothing differs.
   */
  List<Refusal> apply(List<Part> desired) throws IOException {
    for (Part neighbor : desired.stream().filter(applied::lacksOnlyMarker).toList()) {
      recordAdded(neighbor);
    }
    return new ApplyRun(desired).run();
  }

  /**
   * Returns whether FRR has already refused this change, or the neighbor or BGP instance that it
   * belongs to. Trying the change again at once would not help.
   */
  static boolean isRefused(Change change, List<Refusal> refusals) {
    return refusals.stream()
        .anyMatch(refusal -> refusal.covers(change) || change.part().isWithin(refusal.part()));
  }

  /**
   * One call of {@link Frr#apply}, which works in rounds: each round sends the current diff and
   * reads FRR's configuration again.
   */
  private final class ApplyRun {
    private final List<Part> desired;

    /**
     * The configuration that FRR has refused so far in this call of {@link Frr#apply}. It is not
     * sent again during the call, except for {@code network} lines. Removing a {@code bgpextras}
     * line clears the refusals of all such lines, because they may have conflicted with the removed
     * one.
     */
    private final List<Refusal> refusals = new ArrayList<>();

    ApplyRun(List<Part> desired) {
      this.desired = desired;
    }

    List<Refusal> run() throws IOException {
      for (int round = 0; round < MAX_ROUNDS; round++) {
        ConfigDiff diff = applied.diff(desired);
        if (diff.all().stream()
            .allMatch(change -> change.isNetwork() || isRefused(change, refusals))) {
          // Only "network" lines are left to send, so send them without reading the result. They
          // affect no other lines, and reading the configuration is slow if it has thousands of
          // them.
          send(diff.all().stream().filter(Change::isNetwork).toList());
          return refusals;
        }
        runRound(diff);
      }
      refuseRemainingDifferences();
      return refusals;
    }

    private void refuseRemainingDifferences() {
      for (Change change : differences(desired)) {
        if (!isRefused(change, refusals)) {
          String verb = change.desired().isPresent() ? "lacks" : "keeps";
          String line = change.part().lines().stream().findFirst().orElse(change.part().key());
          refusals.add(
              new Refusal(
                  change.part(),
                  "FRR %s %s, even after several attempts"
                      .formatted(verb, quoted(change.part(), line))));
        }
      }
    }

    private void runRound(ConfigDiff diff) throws IOException {
      connectBfdd();
      List<Part> leaving = removedNeighbors(diff.all());
      if (!leaving.isEmpty()) {
        new Withdrawal(client(Daemon.BGPD)).withdraw(leaving);
      }
      ConfigLines before = applied.shown();
      List<Change> removals = diff.removals();
      send(diff.updates());
      if (!diff.updates().stream().allMatch(Change::isNetwork)) {
        read();
        removals = applied.diff(desired).removals();
      }
      if (!removals.isEmpty()) {
        removeAll(removals.stream().map(Change::part).toList(), before);
      }
    }

    private void removeAll(List<Part> parts, ConfigLines before) throws IOException {
      ConfigLines wanted = ConfigLines.of(desired);
      List<Part> steps =
          parts.stream()
              .map(
                  part ->
                      part.kind().isExtra()
                              && !ExtraRemoval.isNeeded(part, wanted, before, applied.shown())
                          ? part.withoutRemoval()
                          : part)
              .toList();
      List<Part> bfd = steps.stream().filter(BfdShutdown::isNeededBefore).toList();
      if (!bfd.isEmpty() && daemons.containsKey(Daemon.BFDD)) {
        BfdShutdown.announce(bfd, client(Daemon.BGPD), client(Daemon.BFDD));
      }
      send(steps.stream().map(Change::removal).toList());
      read();
      for (Part extra : steps.stream().filter(part -> part.kind().isExtra()).toList()) {
        // Let the next round retry all refused bgpextras lines. FRR may have rejected one only
        // because it contradicted the line that has just been removed.
        refusals.removeIf(refusal -> refusal.part().kind().isExtra());
        applied.resendHiddenExtras();
        if (ExtraRemoval.hasChangedDefault(extra, applied.shown())) {
          configure(extra, List.of(extra.firstLine()));
          read();
        }
      }
    }

    private void send(List<Change> changes) throws IOException {
      for (List<Change> batch : batches(changes)) {
        Change change = batch.get(0);
        if (change.isNetwork()) {
          applyNetworks(batch).stream()
              .filter(refusal -> !refusals.contains(refusal))
              .forEach(refusals::add);
        } else if (change.desired().isEmpty()) {
          remove(change.part());
        } else if (refusals.stream().noneMatch(refusal -> refusal.covers(change))) {
          replace(change.old(), change.part())
              .ifPresent(text -> refusals.add(new Refusal(change.part(), text)));
        }
      }
    }
  }

  /**
   * Splits the changes into batches, keeping their order. Consecutive {@code network} lines of the
   * same BGP instance and address family share a batch, and every other change is a batch of its
   * own.
   */
  private List<List<Change>> batches(List<Change> changes) {
    List<List<Change>> all = new ArrayList<>();
    for (Change change : changes) {
      List<Change> last = all.isEmpty() ? List.of() : all.get(all.size() - 1);
      if (!last.isEmpty()
          && last.size() < maxBatchSize
          && change.isNetwork()
          && last.get(0).isNetwork()
          && last.get(0).part().path().equals(change.part().path())) {
        last.add(change);
      } else {
        all.add(new ArrayList<>(List.of(change)));
      }
    }
    return all;
  }

  /**
   * Adds and removes a batch of {@code network} lines, and returns the additions that FRR rejects.
   * It is safe to send them without waiting for answers: if the preceding {@code router bgp} line
   * fails, FRR rejects the {@code network} lines too.
   */
  private List<Refusal> applyNetworks(List<Change> changes) throws IOException {
    List<String> lines = new ArrayList<>(changes.get(0).part().path());
    int first = lines.size();
    for (Change change : changes) {
      lines.addAll(change.desired().map(Part::lines).orElseGet(() -> change.part().removal()));
    }
    List<Answer> answers = new ArrayList<>();
    client(Daemon.BGPD).beginConfiguring();
    if (maxBatchSize > 1) {
      answers.addAll(client(Daemon.BGPD).ask(lines));
    } else {
      for (String line : lines) {
        answers.add(client(Daemon.BGPD).ask(line));
      }
    }
    client(Daemon.BGPD).ask("end");
    List<Refusal> refusals = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      Part part = changes.get(i).part();
      Answer answer = answers.get(first + i);
      if (changes.get(i).desired().isEmpty()) {
        applied.removed(part);
      } else if (answer.isSuccess()) {
        applied.added(part);
      } else {
        refusals.add(new Refusal(part, refusalMessage(part, lines.get(first + i), answer.text())));
      }
    }
    return refusals;
  }

  /**
   * Returns the neighbors that these changes remove permanently, by themselves or with their BGP
   * instance. Neighbors that are only recreated with new settings are not included.
   */
  private List<Part> removedNeighbors(List<Change> changes) {
    return changes.stream()
        .filter(change -> change.desired().isEmpty())
        .flatMap(change -> change.old().stream())
        .filter(gone -> gone.kind() == Part.Kind.NEIGHBOR || gone.kind() == Part.Kind.INSTANCE)
        .flatMap(
            gone ->
                applied.all().stream()
                    .filter(part -> part.kind() == Part.Kind.NEIGHBOR)
                    .filter(part -> part.key().equals(gone.key()) || part.isWithin(gone)))
        .distinct()
        .toList();
  }

  private VtyClient client(Daemon daemon) {
    return Objects.requireNonNull(daemons.get(daemon));
  }

  private Optional<String> replace(Optional<Part> old, Part desired) throws IOException {
    if (old.isPresent() && (!desired.kind().overwritten || hasSurplusLines(desired))) {
      remove(old.get());
    }
    Optional<String> refusal = create(desired);
    // If FRR refused the new lines, restore the old ones. That is impossible if the old lines are
    // unknown, as for a neighbor that an earlier speaker created.
    if (refusal.isPresent() && old.isPresent() && !old.get().lines().isEmpty()) {
      boolean restored = create(old.get()).isEmpty();
      if (!restored && desired.kind().isExtra() && !applied.shown().has(old.get())) {
        recordRemoved(desired);
      }
    }
    return refusal;
  }

  private boolean hasSurplusLines(Part part) {
    return part.kind().isExtra() && !part.lines().containsAll(applied.shown().body(part));
  }

  private Optional<String> create(Part part) throws IOException {
    if (!daemons.containsKey(part.kind().daemon)) {
      return Optional.of(
          "FRR's bfdd does not run on this node, and \"%s\" needs it; start it"
              .formatted(part.firstLine()));
    }
    Optional<Rejection> rejection = configure(part, part.lines());
    if (rejection.isEmpty()) {
      recordAdded(part);
    } else if (rejection.get().index() > part.path().size()) {
      // FRR accepted the first line but rejected a later one, so remove the incomplete block. If
      // the first line had failed, the removal command could delete something that is not Herald's.
      configure(part, part.removal());
      recordRemoved(part);
    }
    return rejection.map(rejected -> refusalMessage(part, rejected.line(), rejected.reason()));
  }

  private void recordAdded(Part part) throws IOException {
    if (OwnershipMarkers.header(part).isPresent()) {
      client(Daemon.BGPD).configure(OwnershipMarkers.lines(part));
    }
    applied.added(part);
  }

  private void remove(Part part) throws IOException {
    // Send no removal command if the enclosing block no longer exists, because entering "router
    // bgp" would create the instance again.
    boolean hasContext =
        part.path().isEmpty() || applied.shown().has(List.of(), part.path().get(0));
    if (part.removal().isEmpty() || !hasContext || !daemons.containsKey(part.kind().daemon)) {
      recordRemoved(part);
      return;
    }
    for (String command : part.kind().isExtra() ? ExtraRemoval.attempts(part) : part.removal()) {
      if (configure(part, List.of(command)).isEmpty()) {
        recordRemoved(part);
        return;
      }
    }
    // FRR rejected every command to remove this line. Record a bgpextras line as removed only if
    // FRR no longer shows it anyway. Otherwise Herald keeps tracking the line, reports it and tries
    // again.
    if (part.kind().isExtra() && !applied.shown().has(part.path(), part.firstLine())) {
      recordRemoved(part);
    }
  }

  private void recordRemoved(Part part) throws IOException {
    Optional<String> marker = OwnershipMarkers.header(part);
    if (marker.isPresent()) {
      client(Daemon.BGPD).configure(List.of("no " + marker.get()));
    }
    applied.removed(part);
  }

  /**
   * Enters the context of {@code part}, such as {@code router bgp 64512}, and sends the lines
   * there. Returns the first line that FRR rejects, if any.
   */
  private Optional<Rejection> configure(Part part, List<String> lines) throws IOException {
    return client(part.kind().daemon)
        .configure(Stream.concat(part.path().stream(), lines.stream()).toList());
  }

  /**
   * Returns the message for a line that FRR has rejected with {@code answer}. Passwords are
   * redacted, because the message appears in logs and events.
   */
  static String refusalMessage(Part part, String line, String answer) {
    return "FRR refuses %s: %s"
        .formatted(quoted(part, line), SecretText.redact(answer.replaceAll("\\s+", " ")));
  }

  private static String quoted(Part part, String line) {
    String where = part.path().isEmpty() ? "" : " in \"" + String.join(" / ", part.path()) + "\"";
    return '"' + SecretText.redact(line) + '"' + where;
  }

  /** Returns bgpd's description of its neighbors as JSON. */
  String neighbors() throws IOException {
    VtyClient bfd = daemons.get(Daemon.BFDD);
    if (bfd != null) {
      // Send a command without effect, which throws if bfdd has stopped. The caller then connects
      // again, and restores the BFD profiles that bfdd has lost.
      bfd.ask("enable");
    }
    return daemons.get(Daemon.BGPD).ask("show bgp vrf all neighbors json").text();
  }

  @Override
  public void close() {
    for (VtyClient daemon : daemons.values()) {
      try {
        daemon.close();
      } catch (IOException e) {
        log.debug("cannot close an FRR socket", e);
      }
    }
  }
}
