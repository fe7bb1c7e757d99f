package io.herald.lab.probe;

import java.io.IOException;

interface Probe {
  Stopwatch stopwatch();

  /**
   * Stops sending, waits until the last requests are answered or lost, and returns the result.
   *
   * @throws IOException if closing fails
   */
  ProbeResult stop() throws IOException, InterruptedException;
}
