package io.herald.lab.bench.classes;

import io.herald.lab.Checkout;
import io.herald.lab.Expectations;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.bench.ClassArchive;
import io.herald.lab.bench.Workload;
import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code bin/bench classes}. */
@Command(
    name = "classes",
    mixinStandardHelpOptions = true,
    description =
        "Records which classes speakers load, an allocator's and ordinary ones, over a life with"
            + " Services, spreading, a dead node and an orderly end, and writes them to"
            + " image/classes.lst, from which the archive of preloaded classes is"
            + " made. Run it when dependencies change or the footprint grew without a reason.")
public final class ClassListCommand implements Callable<Integer> {
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(120);
  private static final String SAMPLES = "manifests/samples/article/";
  private static final Path LIST = Path.of("image", "classes.lst");

  @Override
  public Integer call() {
    // The JVM does not record lambdas that it loads from an archive.
    ClassArchive.remove();
    try {
      var folder = Files.createTempDirectory("herald-classes");
      var options =
          LabOptions.defaults()
              .withNodes(3)
              .withSpeakerEnvironment(
                  Map.of(
                      "HERALD_JAVA_OPTIONS",
                      "-XX:DumpLoadedClassList=" + folder + "/%p",
                      "HERALD_SPREAD_ENABLED",
                      "true"));
      try (var lab = Lab.start(options)) {
        live(lab);
      }
      write(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return 0;
  }

  private static void live(Lab lab) {
    var workload = new Workload(lab);
    var expect = new Expectations(lab, WAIT_TIMEOUT);
    expect.awaitMembers(3);
    var allocator = workload.awaitAllocator(WAIT_TIMEOUT);
    for (var sample : List.of("config.yaml", "nginx-deployment.yaml", "nginx-service.yaml")) {
      lab.kubectl("apply", "-f", SAMPLES + sample).orThrow(sample);
    }
    lab.kubectl("apply", "-f", SAMPLES + "dual-stack/").orThrow("dual-stack");
    lab.awaitAddresses("default", "nginx-dual", 2, WAIT_TIMEOUT)
        .forEach(address -> lab.awaitAnnouncer(address, WAIT_TIMEOUT));
    workload.pods(WAIT_TIMEOUT);
    workload.service("web");
    workload.spread("web", WAIT_TIMEOUT);
    var address = lab.awaitAddress("default", "nginx", WAIT_TIMEOUT);
    var owner = lab.awaitAnnouncer(address, WAIT_TIMEOUT);
    expect.awaitStandbys(address);
    ask(lab);
    var victim =
        lab.nodes().stream().filter(n -> n != allocator && n != owner).findFirst().orElseThrow();
    var dying = owner == allocator ? victim : owner;
    lab.speaker(dying).kill();
    lab.awaitAnnouncer(address, WAIT_TIMEOUT);
    lab.powerOff(dying);
    lab.awaitAnnouncer(address, WAIT_TIMEOUT);
    // Any class that a speaker has to load when a node dies delays the clients.
    workload.awaitReadiness(dying, "False", WAIT_TIMEOUT);
    lab.powerOn(dying);
    expect.awaitMembers(3);
    lab.kubectl("delete", "svc", "nginx").orThrow("delete");
    ask(lab);
    lab.nodes().forEach(node -> lab.speaker(node).terminate(WAIT_TIMEOUT));
  }

  /** Requests every HTTP route that an operator or Kubernetes uses. */
  private static void ask(Lab lab) {
    for (Node node : lab.nodes()) {
      for (var route : List.of("ready", "alive", "metrics", "state", "cluster/members")) {
        SpeakerExpectations.ask(node, "/" + route);
      }
    }
  }

  private static void write(Path folder) throws IOException {
    var lists = new ArrayList<List<String>>();
    try (var files = Files.newDirectoryStream(folder)) {
      for (var file : files) {
        lists.add(Files.readAllLines(file));
        Files.delete(file);
      }
    }
    Files.delete(folder);
    if (lists.isEmpty()) {
      throw new LabException("no speaker wrote a class list");
    }
    var merged = ClassList.merge(lists);
    Files.write(Checkout.file(LIST.toString()), merged);
    System.out.printf("%d lines in %s%n", merged.size(), LIST);
  }
}
