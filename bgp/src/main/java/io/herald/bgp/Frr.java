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
 * A connection to FRR's daemons that tracks Herald's parts of their configuration. After a daemon
 * restarts, every method throws and a new connection is needed.
 */
final class Frr implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Frr.class);

  private final Map<Daemon, VtyClient> daemons = new EnumMap<>(Daemon.class);
  private final AppliedParts applied;

  private static final Pattern UP_TO_8_4 = Pattern.compile("frr version (7|8\\.[0-4])\\b.*");

  /** A line can undo others, which the next round restores. */
  private static final int MAX_ROUNDS = 4;

  /** Networks are sent in batches, because a round trip takes milliseconds on a busy node. */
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
   * Connects and reads the running configuration.
   *
   * @param maxBatchSize how many networks are sent at once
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

  /** bfdd is optional: it runs only where BFD is used. */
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
   * Only an FRR installed on the node has watchfrr; the sidecar reads no files.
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
    return others().isEmpty() && applied.all().isEmpty();
  }

  /**
   * Returns whether FRR drops a prefix from a route map's index when any list entry with it is
   * removed, as it does up to version 8.4. The index must be turned off only there, because FRR 10
   * then denies every route.
   */
  boolean hasFaultyPrefixIndex() {
    return applied.shown().in(List.of()).stream().anyMatch(UP_TO_8_4.asMatchPredicate());
  }

  /** Returns what would have to change, as of the last read. */
  List<Change> differences(List<Part> desired) {
    return applied.diff(desired).all();
  }

  /** Returns the BGP instances that Herald does not own, by VRF. */
  Map<String, ForeignInstance> others() {
    return applied.foreignInstances();
  }

  /** A part that FRR rejects, lacks or does not remove. The text says which, without passwords. */
  record Refusal(Part part, String text) {
    /** The settings of a refused neighbor are neither sent nor reported. */
    boolean covers(Change change) {
      Part other = change.part();
      return other.key().equals(part.key())
          || (part.kind() == Part.Kind.NEIGHBOR && !other.kind().isExtra() && other.isWithin(part));
    }
  }

  /** Sends changes and reads the result until FRR has {@code desired}, and returns what differs. */
  List<Refusal> apply(List<Part> desired) throws IOException {
    for (Part neighbor : desired.stream().filter(applied::lacksOnlyReceipt).toList()) {
      confirm(neighbor);
    }
    return new ApplyRun(desired).run();
  }

  /** Whether another round would not help, because FRR has refused the part or its neighbor. */
  static boolean isSettled(Change change, List<Refusal> refusals) {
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
     * The parts that FRR has refused so far in this call. {@link #send} adds to the list, and does
     * not send those parts again, apart from {@code network} lines. {@link #removeAll} takes the
     * extra lines off the list when they deserve another try.
     */
    private final List<Refusal> refusals = new ArrayList<>();

    ApplyRun(List<Part> desired) {
      this.desired = desired;
    }

    List<Refusal> run() throws IOException {
      for (int round = 0; round < MAX_ROUNDS; round++) {
        ConfigDiff diff = applied.diff(desired);
        if (diff.all().stream()
            .allMatch(change -> change.isNetwork() || isSettled(change, refusals))) {
          // Reading is slow with thousands of networks, and they affect nothing else.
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
        if (!isSettled(change, refusals)) {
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
        // A new line may have been rejected only because it contradicted this one.
        refusals.removeIf(refusal -> refusal.part().kind().isExtra());
        applied.distrustUnshown();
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

  /** Groups consecutive networks of one context. Every other change is a batch of its own. */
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

  /** Pipelining is safe: if the context cannot be entered, FRR rejects the network lines too. */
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
        refusals.add(new Refusal(part, refusal(part, lines.get(first + i), answer.text())));
      }
    }
    return refusals;
  }

  /** Returns the neighbors that are removed for good, as opposed to recreated. */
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
    // Roll back, unless the old part was only read from FRR and its lines are unknown.
    if (refusal.isPresent() && old.isPresent() && !old.get().lines().isEmpty()) {
      boolean restored = create(old.get()).isEmpty();
      if (!restored && desired.kind().isExtra() && !applied.shown().has(old.get())) {
        forget(desired);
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
      confirm(part);
    } else if (rejection.get().index() > part.path().size()) {
      // If the part's first line had failed, its removal would delete something else.
      configure(part, part.removal());
      forget(part);
    }
    return rejection.map(rejected -> refusal(part, rejected.line(), rejected.reason()));
  }

  private void confirm(Part part) throws IOException {
    if (OwnershipMarkers.header(part).isPresent()) {
      client(Daemon.BGPD).configure(OwnershipMarkers.lines(part));
    }
    applied.added(part);
  }

  private void remove(Part part) throws IOException {
    // Entering an instance that is gone would create it.
    boolean hasContext =
        part.path().isEmpty() || applied.shown().has(List.of(), part.path().get(0));
    if (part.removal().isEmpty() || !hasContext || !daemons.containsKey(part.kind().daemon)) {
      forget(part);
      return;
    }
    for (String command : part.kind().isExtra() ? ExtraRemoval.attempts(part) : part.removal()) {
      if (configure(part, List.of(command)).isEmpty()) {
        forget(part);
        return;
      }
    }
    // A line that FRR keeps also keeps its receipt, so that it is reported and tried again.
    if (part.kind().isExtra() && !applied.shown().has(part.path(), part.firstLine())) {
      forget(part);
    }
  }

  private void forget(Part part) throws IOException {
    Optional<String> receipt = OwnershipMarkers.header(part);
    if (receipt.isPresent()) {
      client(Daemon.BGPD).configure(List.of("no " + receipt.get()));
    }
    applied.removed(part);
  }

  /** Sends lines in the part's context. */
  private Optional<Rejection> configure(Part part, List<String> lines) throws IOException {
    return client(part.kind().daemon)
        .configure(Stream.concat(part.path().stream(), lines.stream()).toList());
  }

  /** Omits passwords, because the text appears in logs and events. */
  static String refusal(Part part, String line, String answer) {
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
      // This no-op detects that bfdd has stopped and lost its profiles.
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
