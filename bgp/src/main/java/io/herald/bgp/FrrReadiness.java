package io.herald.bgp;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the kubelet when a new pod of the DaemonSet herald-frr has its node's sessions back, so
 * that an update of FRR takes the routes of only one node at a time.
 *
 * <p>A pod waits only for peers that the node has had a session with since it booted. A router that
 * is not set up yet therefore does not hold up an installation. The names of those peers are kept
 * beside FRR's sockets, because the speaker may be replaced together with FRR.
 */
final class FrrReadiness {

  private static final Logger log = LoggerFactory.getLogger(FrrReadiness.class);

  /** The file for which the pod's startup probe looks. Each new pod first deletes it. */
  private final Path ready;

  private final Path reachedPeers;

  FrrReadiness(Path sockets) {
    ready = sockets.resolve("ready");
    reachedPeers = sockets.resolve("reached-peers");
  }

  /**
   * Marks FRR as ready if this node has never had a session. The allocator publishes no peers until
   * there is a pool, so a new installation would otherwise wait for ever.
   */
  void observeUnknownPeers() {
    try {
      if (!Files.exists(ready) && reachedPeers().isEmpty()) {
        Files.createFile(ready);
      }
    } catch (IOException e) {
      log.debug("cannot mark FRR as ready", e);
    }
  }

  private Set<String> reachedPeers() throws IOException {
    return Files.exists(reachedPeers) ? Set.copyOf(Files.readAllLines(reachedPeers)) : Set.of();
  }

  /** Takes the sessions that FRR has just reported, one for each peer of this node. */
  void observe(List<Session> sessions) {
    try {
      Set<String> before = reachedPeers();
      Set<String> reached = new TreeSet<>();
      boolean restored = true;
      for (Session session : sessions) {
        if (session.established() || before.contains(session.peer())) {
          reached.add(session.peer());
          restored &= session.established();
        }
      }
      if (!reached.equals(before)) {
        Files.write(reachedPeers, reached);
      }
      if (restored && !Files.exists(ready)) {
        Files.createFile(ready);
      }
    } catch (IOException e) {
      // The pod then stays unready, which the DaemonSet shows. Its sessions are not affected.
      log.debug("cannot mark FRR as ready", e);
    }
  }
}
