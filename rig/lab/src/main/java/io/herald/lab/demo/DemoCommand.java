package io.herald.lab.demo;

import io.herald.lab.Checkout;
import io.herald.lab.KeptLogs;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.bgp.RoutedLab;
import io.herald.lab.network.LabDirectory;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/demo}. */
@Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    description = {
      "Shows Herald at work on this machine: two nodes, a client and an API"
          + " server as network namespaces, real speakers, real frames. Each step shows the"
          + " commands and their real output.",
      "",
      "Exit status 0 when every step came out as it should. Everything is removed at the end, also"
          + " after Ctrl-C or a failure."
    })
public final class DemoCommand implements Callable<Integer> {
  private static final Path KEPT_LOGS = Path.of("target", "demo-logs");

  @Option(
      names = "--bgp",
      description = "play a Service behind two routers, to which the nodes announce it over BGP")
  private boolean bgp;

  @Option(
      names = "--spread",
      description = "play a Service whose connections are spread over three nodes")
  private boolean spread;

  private final CountDownLatch closed = new CountDownLatch(1);

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new DemoCommand()).execute(arguments));
  }

  @Override
  public Integer call() {
    var story = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupt(story), "demo-take-down"));
    var narrator = new Narrator(System.out);
    try {
      if (bgp) {
        playRouted(narrator);
      } else if (spread) {
        play(narrator, SpreadDemo.OPTIONS, lab -> new SpreadDemo(lab, narrator).play());
      } else {
        play(narrator, Demo.OPTIONS, lab -> new Demo(lab, narrator).play());
      }
      narrator.say("%nThe demo is done.");
      return 0;
    } catch (RuntimeException e) {
      narrator.say("%nFAILED at step %d: %s", narrator.current(), e.getMessage());
      if (e instanceof LabException || e instanceof UncheckedIOException) {
        return 1;
      }
      throw e;
    } finally {
      closed.countDown();
    }
  }

  private static void playRouted(Narrator narrator) {
    narrator.step(
        "A lab: three nodes with FRR, a client, and two routers: one with FRR, one with BIRD");
    Path folder;
    try (var routed = RoutedLab.start(LabOptions.defaults().withNodes(3))) {
      folder = routed.lab().folder();
      new RoutedDemo(routed, narrator).play();
      narrator.step("Take it down");
    }
    assertNothingIsLeft(folder, narrator);
  }

  private static void assertNothingIsLeft(Path folder, Narrator narrator) {
    if (LabDirectory.running().contains(folder)) {
      throw new LabException("something is left of the lab in " + folder);
    }
    narrator.say("Nothing is left of it.");
  }

  private static void play(Narrator narrator, LabOptions options, Consumer<Lab> story) {
    narrator.step("A lab: " + options.nodes() + " nodes, a client, an API server, one LAN");
    Path folder;
    try (var lab = Lab.start(options)) {
      folder = lab.folder();
      for (var node : lab.nodes()) {
        var addresses = node.host().addresses();
        narrator.say(
            "  %-11s %-13s %-20s %s", node, addresses.ipv4(), addresses.ipv6(), addresses.mac());
      }
      try {
        story.accept(lab);
      } catch (RuntimeException e) {
        keepLogs(folder, narrator);
        throw e;
      }
      narrator.step("Take it down");
    }
    assertNothingIsLeft(folder, narrator);
  }

  private static void keepLogs(Path folder, Narrator narrator) {
    var kept = Checkout.file(KEPT_LOGS.toString());
    try {
      KeptLogs.copy(folder, kept);
      narrator.say("The logs are in %s.", kept);
    } catch (IOException e) {
      narrator.say("The logs could not be kept: %s", e);
    }
  }

  /** Ctrl-C stops the demo at its current step, and the JVM waits until the lab is removed. */
  private void interrupt(Thread story) {
    if (closed.getCount() > 0) {
      story.interrupt();
    }
    Patience.await(closed);
  }
}
