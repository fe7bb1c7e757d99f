package io.herald.datapath.pods;

import io.herald.model.noderules.NodeRulesAddress.Pod;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests whether this node can open TCP connections to the pods of silent nodes. It never blocks:
 * one call starts the handshakes, and a later call collects their results. Only a completed
 * handshake counts, because a refusal may come from a router. Not thread-safe.
 */
public final class PodProbes implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PodProbes.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final Map<String, SocketChannel> pending = new HashMap<>();
  private long startedAt;

  /** Starts a handshake with each node's pod, unless earlier probes are still pending. */
  public void start(Map<String, Pod> pods, long now) {
    if (!pending.isEmpty()) {
      return;
    }
    startedAt = now;
    pods.forEach(
        (node, pod) -> {
          try {
            SocketChannel channel = SocketChannel.open();
            pending.put(node, channel);
            channel.configureBlocking(false);
            channel.connect(
                new InetSocketAddress(
                    InetAddress.getByAddress(pod.address().toBytes()), pod.port()));
          } catch (IOException | UnsupportedAddressTypeException e) {
            log.debug("cannot probe a pod of a silent node", e);
          }
        });
  }

  /** Returns the nodes whose pod has answered, once the pending probes are {@link #TIMEOUT} old. */
  public Set<String> collect(long now) {
    Set<String> answered = new HashSet<>();
    if (now - startedAt >= TIMEOUT.toNanos()) {
      pending.keySet().stream()
          .filter(node -> isConnected(pending.get(node)))
          .forEach(answered::add);
      close();
    }
    return answered;
  }

  private static boolean isConnected(SocketChannel channel) {
    try {
      return channel.isConnectionPending() ? channel.finishConnect() : channel.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    for (SocketChannel channel : pending.values()) {
      try {
        channel.close();
      } catch (IOException e) {
        log.debug("cannot close the socket of a probe", e);
      }
    }
    pending.clear();
  }
}
