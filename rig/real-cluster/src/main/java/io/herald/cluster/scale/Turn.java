package io.herald.cluster.scale;

import io.herald.lab.Checkout;
import io.herald.lab.HostNames;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bench.Distribution;
import io.herald.lab.bench.ManyServices;
import io.herald.lab.bench.ProcessMemory;
import io.herald.lab.bench.cluster.LightServices;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Claim;
import io.herald.lab.probe.ProbeSpec;
import io.herald.lab.probe.RollCall;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/** Grows a site to one size, and measures it there. Not thread-safe. */
final class Turn {
  private static final int BULK = 500;
  private static final int NEW_SERVICES = 9;
  private static final int SLICE_CHANGES = 30;
  private static final int ROLLOUT = 300;
  private static final int READS = 5;
  private static final Duration IDLE_WINDOW = Duration.ofSeconds(20);
  private static final Duration AFTER_SERVICE = Duration.ofMillis(1500);
  private static final Duration AFTER_SLICE = Duration.ofMillis(400);

  /** The parts of a turn, in their order. */
  enum Part {
    bulk,
    changes,
    commands,
    restart,
    takeover
  }

  private final Site site;
  private final Speakers speakers;
  private final Services services;
  private final Map<Figure, Double> figures;

  /** The speakers' share of a core between changes, which is subtracted from each change's cost. */
  private double idle;

  /**
   * @param figures receives each figure when it is measured
   */
  Turn(Speakers speakers, Services services, Map<Figure, Double> figures) {
    this.site = speakers.site();
    this.speakers = speakers;
    this.services = services;
    this.figures = figures;
  }

  void measure(int size, Set<Part> parts) throws IOException {
    boolean bulk = parts.contains(Part.bulk);
    boolean growsByBulk = bulk && size - services.balancers().size() > BULK;
    awaitAnswers(services.grow(growsByBulk ? size - BULK : size));
    speakers.awaitQuiet();
    var allocator = speakers.allocator();
    int earlier = speakers.collections(allocator).size();
    if (growsByBulk) {
      bulk(() -> services.grow(size));
    } else if (bulk) {
      var names = services.newNames(BULK);
      bulk(
          () -> {
            LightServices.forEach(names, services::create);
            return names;
          });
      services.delete(names);
      speakers.awaitQuiet();
    }
    idle();
    if (parts.contains(Part.changes)) {
      newServices();
      changedSlices(services.balancers());
    }
    var collections = speakers.collections(allocator);
    Speakers.longestPauseMillis(collections.stream().skip(earlier).toList())
        .ifPresent(millis -> put(Figure.PAUSE, millis));
    put(Figure.MEMORY, ProcessMemory.of(site.speakerPid(allocator)).privateMb());
    if (parts.contains(Part.commands)) {
      reads(allocator);
      changedPool();
      rollout();
      drain(allocator);
    }
    if (parts.contains(Part.restart)) {
      restart();
    }
    if (parts.contains(Part.takeover)) {
      var current = speakers.allocator();
      takeover(site.rig().nodes().stream().filter(n -> n != current).findFirst().orElseThrow());
    }
  }

  /** Measures the changes of pods behind Services of type ClusterIP, which it removes again. */
  void measureOthers(int number) {
    var names = services.newNames(number);
    LightServices.forEach(names, services::createOther);
    speakers.awaitQuiet();
    idle();
    changedSlices(names);
    services.delete(names);
  }

  private void restart() {
    ScaleCommand.progress("a restart");
    var addresses = services.addresses(services.balancers());
    site.restart();
    double millis =
        ManyServices.awaitClaims(site.client(), addresses, System.nanoTime(), "", Speakers.TIMEOUT);
    put(Figure.RESTART, millis / 1000);
    speakers.awaitReady();
  }

  private void bulk(Supplier<List<String>> create) {
    ScaleCommand.progress(BULK + " Services at once");
    var meter = speakers.meter();
    awaitAnswers(create.get());
    put(Figure.BULK, meter.millis() / 1000);
    put(Figure.BULK_CPU, meter.cpuMillisAbove(0) / 1000);
    speakers.awaitQuiet();
    put(Figure.BULK_TOTAL_CPU, meter.cpuMillisAbove(0) / 1000);
  }

  private void awaitAnswers(List<String> names) {
    var addresses = services.addresses(names);
    var answers = site.client().hold(new RollCall(addresses, "", Speakers.TIMEOUT.toMillis()));
    if (answers.size() < addresses.size()) {
      throw new LabException(
          "nobody answers for " + (addresses.size() - answers.size()) + " addresses");
    }
  }

  private void idle() {
    ScaleCommand.progress("no changes");
    var meter = speakers.meter();
    Sleep.during(IDLE_WINDOW);
    idle = meter.cpuMillisAbove(0) / meter.millis();
    put(Figure.IDLE, 100 * idle);
  }

  private void newServices() {
    ScaleCommand.progress("new Services");
    var names = services.newNames(NEW_SERVICES);
    var toAddress = new ArrayList<Double>();
    var toAnswer = new ArrayList<Double>();
    var meter = speakers.meter();
    for (var name : names) {
      long begun = services.create(name);
      var grant = Objects.requireNonNull(services.await(List.of(name)).get(name));
      toAddress.add((grant.at() - begun) / 1e6);
      try (var probe = site.client().start(ProbeSpec.neighbor(grant.address()).every(10))) {
        long answered =
            probe
                .awaitAnswer(begun, Speakers.TIMEOUT)
                .orElseThrow(() -> new LabException("nobody answers for " + grant.address()));
        toAnswer.add((answered - begun) / 1e6);
      }
      Sleep.during(AFTER_SERVICE);
    }
    put(Figure.SERVICE_CPU, meter.cpuMillisAbove(idle) / NEW_SERVICES);
    put(Figure.ADDRESS, Distribution.of(toAddress).median());
    put(Figure.ANSWER, Distribution.of(toAnswer).median());
    services.delete(names);
    speakers.awaitQuiet();
  }

  /** Adds a second pod to some Services, and removes it again. */
  private void changedSlices(List<String> names) {
    ScaleCommand.progress("changed slices");
    int changed = Math.min(names.size(), SLICE_CHANGES / 6);
    var meter = speakers.meter();
    int changes = 0;
    while (changes < SLICE_CHANGES) {
      for (var pods : List.of(new int[] {0, 1}, new int[] {0})) {
        for (var name : names.subList(0, changed)) {
          services.lead(name, pods);
          changes++;
          Sleep.during(AFTER_SLICE);
        }
      }
    }
    put(Figure.SLICE_CPU, meter.cpuMillisAbove(idle) / changes);
  }

  private void reads(Node allocator) {
    ScaleCommand.progress("pages and commands");
    put(Figure.METRICS, read(allocator, "/metrics"));
    put(Figure.PAGE, read(allocator, "/herald/ui/cluster"));
    // The first command after a build also writes the archive of its classes.
    herald("status");
    put(Figure.STATUS, herald("status"));
    put(Figure.ADDRESSES, herald("addresses"));
    put(Figure.EXPLAIN, herald("explain", services.balancers().get(0)));
    put(Figure.DOCTOR, herald("doctor"));
  }

  /** Returns the median milliseconds for a page, with pauses that outlast the speaker's caches. */
  private static double read(Node node, String path) {
    var millis = new ArrayList<Double>();
    for (int i = 0; i < READS; i++) {
      Sleep.during(AFTER_SERVICE);
      long begun = System.nanoTime();
      if (SpeakerExpectations.ask(node, path, Speakers.TIMEOUT).isEmpty()) {
        throw new LabException("the speaker on " + node + " does not serve " + path);
      }
      millis.add((System.nanoTime() - begun) / 1e6);
    }
    return Distribution.of(millis).median();
  }

  /** Returns the seconds that a command of the checkout takes. */
  private double herald(String... arguments) {
    var command = new ArrayList<>(List.of(Checkout.file("bin/herald").toString()));
    command.addAll(List.of(arguments));
    command.add("--kubeconfig=" + site.clientKubeconfig());
    var client = site.rig().lan().host(HostNames.CLIENT).namespace();
    long begun = System.nanoTime();
    var result = client.runWithInput(Speakers.TIMEOUT, "", command.toArray(String[]::new));
    // The exit status 1 reports findings, such as Services that kube-proxy does not serve.
    if (result.exit() > 1) {
      result.orThrow("herald " + arguments[0]);
    }
    return (System.nanoTime() - begun) / 1e9;
  }

  /** Adds a range to the pool, and removes it again. */
  private void changedPool() {
    ScaleCommand.progress("a changed pool");
    var meter = speakers.meter();
    for (var more : List.of(List.of("192.168.200.0/24"), List.<String>of())) {
      var patch = Json.object();
      var ranges = patch.putObject("spec").putArray("addresses");
      Services.RANGES.forEach(ranges::add);
      more.forEach(ranges::add);
      speakers.api().patch(Services.POOL, patch);
      speakers.awaitQuiet();
    }
    put(Figure.POOL_CPU, meter.cpuMillisAbove(idle) / 2);
  }

  /** Replaces the pod of many Services by one on another node, and then changes back. */
  private void rollout() {
    ScaleCommand.progress("a rolling update");
    var names = services.balancers().stream().limit(ROLLOUT).toList();
    var meter = speakers.meter();
    for (var pods : List.of(new int[] {0, 1}, new int[] {1}, new int[] {0, 1}, new int[] {0})) {
      LightServices.forEach(names, name -> services.lead(name, pods));
      speakers.awaitQuiet();
    }
    put(Figure.ROLLOUT_CPU, meter.cpuMillisAbove(idle) / 2000);
  }

  private void drain(Node node) {
    ScaleCommand.progress("a drain");
    var meter = speakers.meter();
    put(Figure.DRAIN, herald("drain", node.name()));
    put(Figure.DRAIN_CPU, meter.cpuMillisAbove(idle) / 1000);
    herald("drain", "--undo", node.name());
    speakers.awaitQuiet();
  }

  /** Leaves the node off, so this must be the last part. */
  private void takeover(Node victim) {
    ScaleCommand.progress("a takeover");
    long asked = System.nanoTime();
    awaitAnswers(services.balancers());
    var mac = victim.host().addresses().mac();
    var all = Set.copyOf(services.addresses(services.balancers()));
    var lost =
        site.client().firstClaims(asked).stream()
            .filter(claim -> claim.mac().equals(mac) && all.contains(claim.address()))
            .map(Claim::address)
            .distinct()
            .toList();
    long off = site.rig().powerOff(victim);
    put(Figure.TAKEOVER, ManyServices.awaitClaims(site.client(), lost, off, mac, Speakers.TIMEOUT));
    put(Figure.TAKEN_OVER, lost.size());
  }

  private void put(Figure figure, double value) {
    figures.put(figure, value);
    ScaleCommand.progress("  " + figure.title() + ": " + figure.format(value));
  }
}
