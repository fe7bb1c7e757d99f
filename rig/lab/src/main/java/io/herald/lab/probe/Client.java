package io.herald.lab.probe;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Lan;
import io.herald.lab.network.Sleep;
import io.herald.lab.probe.ProbeMessages.Awaited;
import io.herald.lab.probe.ProbeMessages.Operation;
import io.herald.lab.probe.ProbeMessages.Period;
import io.herald.lab.probe.ProbeMessages.Reply;
import io.herald.lab.probe.ProbeMessages.Request;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A client on the LAN with its stopwatch. This is the interface to the probe process. Thread-safe.
 *
 * <pre>{@code
 * var probe = client.start(ProbeSpec.udp("192.168.1.210", 7));
 * lab.node("k8s-node").powerOff();
 * …
 * double outage = probe.stop().longestGapMillis();
 * }</pre>
 */
public final class Client implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofMinutes(2);
  private static final Duration REPLY_LIMIT = Duration.ofSeconds(60);

  /** By default, answers that are further apart than this belong to different stretches. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Process process;
  private final Path log;
  private final BufferedWriter requests;
  private final AtomicLong ids = new AtomicLong();
  private final Map<Long, CompletableFuture<Reply>> waiting = new ConcurrentHashMap<>();

  private Client(Process process, Path log) {
    this.process = process;
    this.log = log;
    this.requests = process.outputWriter(StandardCharsets.UTF_8);
    var reader = new Thread(this::readReplies, "lab-client-replies");
    reader.setDaemon(true);
    reader.start();
  }

  /**
   * Starts the probe process on a host of the lab and waits until it has warmed up.
   *
   * @param host the client
   * @param observer the sender of ARP and NDP queries, see {@link Observer}
   * @param logs the folder for the standard error output of the process
   */
  public static Client start(Host host, Observer observer, Path logs) {
    return start(host.namespace()::inside, Lan.INTERFACE, observer, logs);
  }

  /**
   * Starts the probe process on this machine.
   *
   * @param networkInterface the interface on the LAN
   */
  public static Client startHere(String networkInterface, Observer observer, Path logs) {
    return start(command -> command, networkInterface, observer, logs);
  }

  /**
   * Starts the probe process through a wrapper command.
   *
   * @param inside wraps a command so that it runs on the client's host
   */
  public static Client start(
      UnaryOperator<List<String>> inside, String networkInterface, Observer observer, Path logs) {
    var command =
        inside.apply(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xshare:auto",
                "-Xms64m",
                "-Xmx256m",
                "-Dlogback.configurationFile=io/herald/lab/logback.xml",
                "-cp",
                System.getProperty("java.class.path"),
                ProbeProcess.class.getName(),
                networkInterface,
                observer.mac(),
                observer.ipv4(),
                observer.ipv6()));
    var log = logs.resolve("client.log");
    try {
      var process =
          new ProcessBuilder(command).redirectError(Redirect.appendTo(log.toFile())).start();
      var client = new Client(process, log);
      client.ask(Operation.HEARTBEAT, "", START_LIMIT);
      return client;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start the client's stopwatch", e);
    }
  }

  public RunningProbe start(ProbeSpec spec) {
    var reply = ask(Operation.START, spec, REPLY_LIMIT);
    return new RunningProbe(reply.id());
  }

  /**
   * Returns the hosts that answered for an address, according to the frames that reached the
   * client. Answers require queries, so run a {@link ProbeSpec#neighbor} at the same time.
   *
   * @param sinceNanos the start of the period, as {@link System#nanoTime()}
   */
  public AnswerReport answers(String address, long sinceNanos) {
    var period = new Period(address, sinceNanos, PAUSE.toMillis());
    return ask(Operation.ANSWERS, period, REPLY_LIMIT).result(AnswerReport.class);
  }

  /**
   * The first frame, solicited or not, in which each MAC address claimed each address since the
   * given time.
   *
   * @param sinceNanos the start of the period, as {@link System#nanoTime()}
   */
  public List<Claim> firstClaims(long sinceNanos) {
    return List.of(ask(Operation.FIRST_CLAIMS, sinceNanos, REPLY_LIMIT).result(Claim[].class));
  }

  /**
   * Queries many addresses until each has been answered.
   *
   * @return the time of the first answer for each address, as {@link System#nanoTime()}; addresses
   *     that were not answered in time are omitted
   */
  public Map<String, Long> hold(RollCall rollCall) {
    var limit = REPLY_LIMIT.plusMillis(rollCall.limitMillis());
    var answered = new LinkedHashMap<String, Long>();
    ask(Operation.ROLL_CALL, rollCall, limit)
        .result(JsonNode.class)
        .properties()
        .forEach(entry -> answered.put(entry.getKey(), entry.getValue().longValue()));
    return answered;
  }

  /**
   * Sends ARP or NDP queries for an address, and returns the hosts that answered.
   *
   * @param duration how long to send queries, one every 5 ms
   */
  public AnswerReport whoHas(String address, Duration duration) {
    return Objects.requireNonNull(whoHas(List.of(address), duration).get(address));
  }

  /** As {@link #whoHas(String, Duration)}, for several addresses at once. */
  public Map<String, AnswerReport> whoHas(Collection<String> addresses, Duration duration) {
    long since = System.nanoTime();
    var probes = addresses.stream().map(a -> start(ProbeSpec.neighbor(a).timeout(20))).toList();
    Sleep.during(duration);
    probes.forEach(RunningProbe::stop);
    var reports = new LinkedHashMap<String, AnswerReport>();
    addresses.forEach(address -> reports.put(address, answers(address, since)));
    return reports;
  }

  /** A probe that runs until it is stopped. */
  public final class RunningProbe implements AutoCloseable {
    private final long id;
    private @Nullable ProbeResult result;

    private RunningProbe(long id) {
      this.id = id;
    }

    /**
     * Waits for an answer.
     *
     * @param sinceNanos the earliest time at which an answer counts, as {@link System#nanoTime()}
     * @return the time of the first such answer, or empty after the timeout
     */
    public OptionalLong awaitAnswer(long sinceNanos, Duration limit) {
      var awaited = new Awaited(id, sinceNanos, limit.toMillis());
      long at = ask(Operation.AWAIT, awaited, REPLY_LIMIT.plus(limit)).result(Long.class);
      return at == 0 ? OptionalLong.empty() : OptionalLong.of(at);
    }

    /**
     * Whether a request that was sent at or after the given time is lost. A request counts as lost
     * when its timeout has expired.
     *
     * @param sinceNanos the time, as {@link System#nanoTime()}
     */
    public boolean lostSince(long sinceNanos) {
      long at = ask(Operation.LAST_LOST, id, REPLY_LIMIT).result(Long.class);
      return at != 0 && at >= sinceNanos;
    }

    /**
     * Stops the probe, waits for the last answers, and returns the result. Later calls return the
     * same result.
     */
    public synchronized ProbeResult stop() {
      if (result == null) {
        result = ask(Operation.STOP, id, REPLY_LIMIT).result(ProbeResult.class);
      }
      return result;
    }

    @Override
    public void close() {
      stop();
    }
  }

  private Reply ask(Operation operation, Object argument, Duration limit) {
    long id = ids.incrementAndGet();
    var reply = new CompletableFuture<Reply>();
    waiting.put(id, reply);
    try {
      var request = new Request(id, operation, ProbeMessages.JSON.valueToTree(argument));
      synchronized (requests) {
        requests.write(ProbeMessages.JSON.writeValueAsString(request));
        requests.newLine();
        requests.flush();
      }
      var answer = reply.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      if (answer.error() != null) {
        throw new LabException("the client's stopwatch: " + answer.error());
      }
      return answer;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("interrupted", e);
    } catch (IOException | TimeoutException | ExecutionException e) {
      throw new LabException("the client's stopwatch does not answer, see " + log, e);
    } finally {
      waiting.remove(id);
    }
  }

  private void readReplies() {
    try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
      for (var line = in.readLine(); line != null; line = in.readLine()) {
        var reply = ProbeMessages.JSON.readValue(line, Reply.class);
        var future = waiting.get(reply.id());
        if (future != null) {
          future.complete(reply);
        }
      }
      waiting.values().forEach(f -> f.completeExceptionally(new IOException("it ended")));
    } catch (IOException e) {
      waiting.values().forEach(f -> f.completeExceptionally(e));
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
