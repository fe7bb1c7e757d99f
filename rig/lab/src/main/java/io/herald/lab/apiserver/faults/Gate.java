package io.herald.lab.apiserver.faults;

import java.io.IOException;
import java.nio.channels.Channel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Intercepts every connection to the server, so that the server can hang or disappear as in a
 * network or machine failure. Thread-safe.
 */
public final class Gate {
  private final Set<Channel> connections = ConcurrentHashMap.newKeySet();
  private boolean frozen;
  private boolean down;

  /** Blocks all traffic without closing any connection. */
  public synchronized void freeze() {
    frozen = true;
  }

  public synchronized void thaw() {
    frozen = false;
    notifyAll();
  }

  /** Closes every connection, and each new one as soon as it is accepted. */
  public void down() {
    synchronized (this) {
      down = true;
    }
    dropConnections();
  }

  /** Accepts connections again. */
  public synchronized void up() {
    down = false;
  }

  public void dropConnections() {
    connections.forEach(Gate::close);
    connections.clear();
  }

  /** Registers a connection. Returns false if it must be closed immediately. */
  public boolean admit(Channel connection) {
    synchronized (this) {
      if (down) {
        return false;
      }
    }
    connections.add(connection);
    return true;
  }

  /** Unregisters a connection that has ended. */
  public void forget(Channel connection) {
    connections.remove(connection);
  }

  /** Waits as long as the gate is frozen. */
  public synchronized void pass() throws InterruptedException {
    while (frozen) {
      wait();
    }
  }

  public static void close(Channel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      // The connection is unusable in either case.
    }
  }
}
