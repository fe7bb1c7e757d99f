package io.herald.announcer.wire;

import io.herald.model.testing.DefaultTimeouts;
import io.herald.model.testing.TestProcess;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assertions;

/**
 * A JVM inside a namespace, running {@link WireAgent} or {@link ClientAgent}. It reads one command
 * per line, replies to each with a line {@code ok ...}, and prints a line {@code event ...}
 * whenever something happens.
 */
final class Agent implements AutoCloseable {

  private final Process process;
  private final PrintWriter commands;
  private final BlockingQueue<String> replies = new LinkedBlockingQueue<>();
  private final List<String> events = new CopyOnWriteArrayList<>();

  private String greeting = "";

  private Agent(Process process) {
    this.process = process;
    commands = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
    Thread reader = new Thread(this::read, "agent-reader");
    reader.setDaemon(true);
    reader.start();
  }

  /** Starts {@code main} in {@code namespace} and waits until it is ready. */
  static Agent start(Namespace namespace, Class<?> main, String... arguments) {
    return start(namespace.inside(), main, arguments);
  }

  /** Starts {@code main} through a prefix of wrapper commands and waits until it is ready. */
  static Agent start(List<String> prefix, Class<?> main, String... arguments) {
    String java =
        System.getProperty("java.home") + File.separator + "bin" + File.separator + "java";
    String classpath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    List<String> line = new ArrayList<>(prefix);
    line.addAll(
        List.of(java, "-XX:TieredStopAtLevel=1", "-Xmx64m", "-XX:+UseSerialGC", "-cp", classpath));
    line.add(main.getName());
    line.addAll(List.of(arguments));
    Agent agent = new Agent(TestProcess.of(line).errorsToConsole().start());
    agent.greeting = agent.reply();
    return agent;
  }

  private void read() {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("event ")) {
          events.add(line.substring("event ".length()));
        } else if (line.startsWith("ok")) {
          replies.add(line.substring("ok".length()).strip());
        }
      }
    } catch (IOException e) {
      events.add("agent ended: " + e.getMessage());
    }
  }

  /** Returns the agent's ready message, or the reason why it failed to start. */
  String greeting() {
    return greeting;
  }

  String ask(String command) {
    commands.println(command);
    return reply();
  }

  private String reply() {
    try {
      String reply = replies.poll(DefaultTimeouts.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      return reply != null ? reply : Assertions.fail("the agent is silent; events: " + events);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Returns the events so far, oldest first. */
  List<String> events() {
    return events;
  }

  long pid() {
    return process.pid();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
