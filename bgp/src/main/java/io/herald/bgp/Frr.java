package io.herald.bgp;

import io.herald.actors.text.SecretText;
import io.herald.bgp.ConfigDiff.Change;
import io.herald.bgp.Part.Daemon;
import io.herald.bgp.VtyClient.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
  private final Map<String, Part> appliedParts = new HashMap<>();

  /** The lines that FRR first showed for each applied part. FRR may reword what it is sent. */
  private final Map<String, Set<String>> displayedLines = new HashMap<>();

  /** Networks are sent in batches, because a round trip takes milliseconds on a busy node. */
  static final int BATCH_SIZE = 200;

  private final int maxBatchSize;
  private final Path bfddSocket;
  private final Path watchfrrSocket;
  private final Duration timeout;
  private Map<String, ForeignInstance> foreignInstances = Map.of();

  private Frr(Path sockets, Duration timeout, int maxBatchSize) {
    this.maxBatchSize = maxBatchSize;
    this.bfddSocket = sockets.resolve("bfdd.vty");
    this.watchfrrSocket = sockets.resolve("watchfrr.vty");
    this.timeout = timeout;
  }

  /** Connects and reads the running configuration. */
  static Frr connect(Path sockets, Duration timeout) throws IOException {
    return connect(sockets, timeout, BATCH_SIZE);
  }

  /** Connects like the method above, with a limit on the networks that are sent in one batch. */
  static Frr connect(Path sockets, Duration timeout, int maxBatchSize) throws IOException {
    Frr frr = new Frr(sockets, timeout, maxBatchSize);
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
    Map<String, Part> applied = Map.copyOf(appliedParts);
    RunningConfiguration running = new RunningConfiguration(text.toString(), applied.keySet());
    appliedParts.clear();
    for (Part part : running.parts) {
      Part known = applied.get(part.key());
      Set<String> lines = running.lines.getOrDefault(part.key(), Set.of());
      if (known == null) {
        appliedParts.put(part.key(), part);
      } else {
        appliedParts.put(part.key(), isUnchanged(known, part, lines) ? known : part.altered());
      }
    }
    // bfdd does not record extra lines. If it restarts, this connection is replaced anyway.
    applied.values().stream()
        .filter(part -> part.kind() == Part.Kind.EXTRA_BFD)
        .forEach(part -> appliedParts.put(part.key(), part));
    foreignInstances = Map.copyOf(running.others);
  }

  /** Lines added externally to a neighbor or an instance are tolerated; missing lines are not. */
  private boolean isUnchanged(Part applied, Part now, Set<String> lines) {
    Set<String> first = displayedLines.computeIfAbsent(applied.key(), key -> Set.copyOf(lines));
    return switch (applied.kind()) {
      case POLICY -> now.identity().equals(applied.identity()) || lines.equals(first);
      case NEIGHBOR -> now.hasSameDescription(applied) && lines.containsAll(first);
      case INSTANCE, BFD_PROFILE -> lines.containsAll(first);
      default -> now.identity().equals(applied.identity());
    };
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
    return foreignInstances.isEmpty() && appliedParts.isEmpty();
  }

  /** Returns Herald's parts of the running configuration. */
  Collection<Part> appliedParts() {
    return List.copyOf(appliedParts.values());
  }

  /** Returns the BGP instances that Herald does not own, by VRF. */
  Map<String, ForeignInstance> others() {
    return foreignInstances;
  }

  /** A part that FRR rejected. The text has the line and FRR's reason, without passwords. */
  record Refusal(Part part, String text) {}

  /** Makes Herald's parts in FRR equal to {@code desired}, and returns those that FRR rejected. */
  List<Refusal> apply(List<Part> desired) throws IOException {
    List<Change> changes = ConfigDiff.between(appliedParts.values(), desired);
    if (changes.isEmpty()) {
      return List.of();
    }
    connectBfdd();
    List<Part> leaving = removedNeighbors(changes);
    if (!leaving.isEmpty()) {
      Withdrawal.from(leaving, client(Daemon.BGPD));
    }
    Set<Daemon> affected = EnumSet.noneOf(Daemon.class);
    for (Change change : changes) {
      Stream.concat(change.old().stream(), change.desired().stream())
          .map(part -> part.kind().daemon)
          .filter(daemons::containsKey)
          .forEach(affected::add);
    }
    for (Daemon each : affected) {
      VtyClient daemon = client(each);
      Answer answer = daemon.ask("configure terminal");
      if (!answer.isSuccess()) {
        throw new IOException("it cannot be configured now: " + answer.text());
      }
    }
    List<Refusal> refusals = new ArrayList<>();
    for (List<Change> batch : batches(changes)) {
      if (isNetwork(batch.get(0))) {
        refusals.addAll(applyNetworks(batch));
      } else {
        Change change = batch.get(0);
        apply(change)
            .ifPresent(text -> refusals.add(new Refusal(change.desired().orElseThrow(), text)));
      }
    }
    for (Daemon each : affected) {
      client(each).ask("end");
    }
    log.debug("sent {} changes to FRR, which rejected {}", changes.size(), refusals.size());
    if (changes.stream().anyMatch(change -> !isNetwork(change))) {
      // Read back at once, to learn how FRR shows the parts before anything else changes them.
      read();
    }
    return refusals;
  }

  private static Part part(Change change) {
    return change.desired().or(change::old).orElseThrow();
  }

  private static boolean isNetwork(Change change) {
    return part(change).kind() == Part.Kind.NETWORK;
  }

  /** Groups consecutive networks of one context. Every other change is a batch of its own. */
  private List<List<Change>> batches(List<Change> changes) {
    List<List<Change>> all = new ArrayList<>();
    for (Change change : changes) {
      List<Change> last = all.isEmpty() ? List.of() : all.get(all.size() - 1);
      if (!last.isEmpty()
          && last.size() < maxBatchSize
          && isNetwork(change)
          && part(last.get(0)).path().equals(part(change).path())) {
        last.add(change);
      } else {
        all.add(new ArrayList<>(List.of(change)));
      }
    }
    return all;
  }

  /** Pipelining is safe: if the context cannot be entered, FRR rejects the network lines too. */
  private List<Refusal> applyNetworks(List<Change> changes) throws IOException {
    List<String> lines = new ArrayList<>(part(changes.get(0)).path());
    int first = lines.size();
    for (Change change : changes) {
      lines.addAll(change.desired().map(Part::lines).orElseGet(() -> part(change).removal()));
    }
    List<Answer> answers = new ArrayList<>();
    if (maxBatchSize > 1) {
      answers.addAll(client(Daemon.BGPD).ask(lines));
    } else {
      for (String line : lines) {
        answers.add(client(Daemon.BGPD).ask(line));
      }
    }
    List<Refusal> refusals = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      Part part = part(changes.get(i));
      Answer answer = answers.get(first + i);
      if (changes.get(i).desired().isEmpty()) {
        appliedParts.remove(part.key());
      } else if (answer.isSuccess()) {
        appliedParts.put(part.key(), part);
      } else {
        refusals.add(new Refusal(part, refusal(part, lines.get(first + i), answer.text())));
      }
      forget(part);
    }
    return refusals;
  }

  /** Returns the neighbors that are removed for good, as opposed to recreated. */
  private List<Part> removedNeighbors(List<Change> changes) {
    return changes.stream()
        .filter(change -> change.desired().isEmpty())
        .flatMap(change -> change.old().stream())
        .flatMap(
            gone ->
                appliedParts.values().stream()
                    .filter(part -> part.kind() == Part.Kind.NEIGHBOR)
                    .filter(part -> part.key().equals(gone.key()) || part.isWithin(gone)))
        .distinct()
        .toList();
  }

  private VtyClient client(Daemon daemon) {
    return Objects.requireNonNull(daemons.get(daemon));
  }

  private Optional<String> apply(Change change) throws IOException {
    Optional<Part> old = change.old();
    if (change.desired().isEmpty()) {
      remove(old.orElseThrow());
      return Optional.empty();
    }
    Part desired = change.desired().get();
    if (old.isPresent() && !desired.kind().overwritten) {
      remove(old.get());
    }
    Optional<String> refusal = create(desired);
    // Roll back, unless the old part was only read from FRR and its lines are unknown.
    if (refusal.isPresent() && old.isPresent() && !old.get().lines().isEmpty()) {
      create(old.get());
    }
    return refusal;
  }

  private Optional<String> create(Part part) throws IOException {
    VtyClient daemon = daemons.get(part.kind().daemon);
    if (daemon == null) {
      return Optional.of(
          "FRR's bfdd does not run on this node, and \"%s\" needs it; start it"
              .formatted(part.lines().get(0)));
    }
    List<String> lines = new ArrayList<>(part.path());
    lines.addAll(part.lines());
    for (int i = 0; i < lines.size(); i++) {
      Answer answer = daemon.ask(lines.get(i));
      if (!answer.isSuccess()) {
        // If the part's first line failed, its removal would delete something else.
        if (i > part.path().size()) {
          remove(part);
        }
        return Optional.of(refusal(part, lines.get(i), answer.text()));
      }
    }
    appliedParts.put(part.key(), part);
    forget(part);
    return Optional.empty();
  }

  private void remove(Part part) throws IOException {
    VtyClient daemon = daemons.get(part.kind().daemon);
    if (daemon != null) {
      boolean entered = true;
      for (String line : part.path()) {
        entered = entered && daemon.ask(line).isSuccess();
      }
      // Outside its context, the line could mean something else.
      for (String line : entered ? part.removal() : List.<String>of()) {
        daemon.ask(line);
      }
    }
    appliedParts.remove(part.key());
    forget(part);
    appliedParts.values().removeIf(other -> other.isWithin(part));
  }

  /** Drops the lines that FRR showed for the part. An extra line can affect any other part. */
  private void forget(Part part) {
    displayedLines.remove(part.key());
    if (part.kind().isExtra()) {
      displayedLines.clear();
    }
  }

  /** Omits passwords, because the text appears in logs and events. */
  static String refusal(Part part, String line, String answer) {
    String where = part.path().isEmpty() ? "" : " in \"" + String.join(" / ", part.path()) + "\"";
    return "FRR refuses \"%s\"%s: %s"
        .formatted(
            SecretText.redact(line), where, SecretText.redact(answer.replaceAll("\\s+", " ")));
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
