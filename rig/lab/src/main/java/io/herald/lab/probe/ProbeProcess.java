package io.herald.lab.probe;

import io.herald.lab.network.Addresses;
import io.herald.lab.probe.ProbeMessages.Awaited;
import io.herald.lab.probe.ProbeMessages.Period;
import io.herald.lab.probe.ProbeMessages.Reply;
import io.herald.lab.probe.ProbeMessages.Request;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The process in the client's namespace. It exits when its standard input is closed. */
final class ProbeProcess {
  private final String networkInterface;
  private final Capture capture;
  private final Observer observer;
  private final Map<Long, Probe> probes = new ConcurrentHashMap<>();
  private final PrintStream out;
  private final ExecutorService workers = Executors.newCachedThreadPool();

  private ProbeProcess(
      PrintStream out, String networkInterface, Capture capture, Observer observer) {
    this.out = out;
    this.networkInterface = networkInterface;
    this.capture = capture;
    this.observer = observer;
  }

  /**
   * @param arguments the interface to the LAN; the observer's MAC, IPv4 and IPv6 address
   */
  public static void main(String[] arguments) throws Exception {
    // Only replies go to the pipe. All other output is redirected.
    var replies = System.out;
    System.setOut(System.err);
    var observer = new Observer(arguments[1], arguments[2], arguments[3]);
    try (var capture = new Capture(arguments[0])) {
      WarmUp.run(arguments[0]);
      new ProbeProcess(replies, arguments[0], capture, observer).serve();
    }
    System.exit(0);
  }

  private void serve() throws IOException {
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (var line = in.readLine(); line != null; line = in.readLine()) {
      var request = ProbeMessages.JSON.readValue(line, Request.class);
      workers.execute(() -> reply(request));
    }
  }

  private void reply(Request request) {
    Reply reply;
    try {
      var result = handle(request);
      reply = new Reply(request.id(), ProbeMessages.JSON.valueToTree(result), null);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    } catch (Exception e) {
      reply = new Reply(request.id(), null, e.toString());
    }
    try {
      var line = ProbeMessages.JSON.writeValueAsString(reply);
      synchronized (out) {
        out.println(line);
        out.flush();
      }
    } catch (IOException e) {
      throw new IllegalStateException("a reply is always JSON", e);
    }
  }

  private Object handle(Request request) throws Exception {
    return switch (request.operation()) {
      case HEARTBEAT -> "ready";
      case START -> {
        probes.put(request.id(), start(request.argument(ProbeSpec.class)));
        yield System.nanoTime();
      }
      case STOP -> Objects.requireNonNull(probes.remove(request.argument(Long.class))).stop();
      case AWAIT -> {
        var awaited = request.argument(Awaited.class);
        yield Objects.requireNonNull(probes.get(awaited.probe()))
            .stopwatch()
            .awaitAnswer(awaited.since(), awaited.limitMillis());
      }
      case LAST_LOST ->
          Objects.requireNonNull(probes.get(request.argument(Long.class)))
              .stopwatch()
              .lastLost(System.nanoTime());
      case ANSWERS -> {
        var period = request.argument(Period.class);
        yield AnswerTimeline.report(
            capture.of(Addresses.text(Addresses.parse(period.address())), period.since()),
            TimeUnit.MILLISECONDS.toNanos(period.pauseMillis()));
      }
      case FIRST_CLAIMS -> capture.firstSince(request.argument(Long.class));
      case ROLL_CALL -> request.argument(RollCall.class).hold(capture, observer);
    };
  }

  private Probe start(ProbeSpec spec) throws IOException {
    return switch (spec.kind()) {
      case UDP -> new UdpProbe(spec, networkInterface);
      case TCP -> new TcpProbe(spec, networkInterface);
      case NEIGHBOR -> new NeighborProbe(spec, capture, observer);
    };
  }
}
