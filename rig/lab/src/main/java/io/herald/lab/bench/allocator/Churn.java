package io.herald.lab.bench.allocator;

import io.herald.lab.bench.Distribution;
import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * A steady stream of changes. Of every five, two create a Service, two delete one, and one changes
 * a port.
 */
final class Churn {
  private static final int CYCLE = 5;

  private final Population population;
  private final Observed observed;
  private final SpeakerRun speaker;
  private final int rate;
  private final Duration length;
  private final List<String> created = new ArrayList<>();
  private final Deque<String> living = new ArrayDeque<>();
  private int inVain;
  private int sequence;

  Churn(Population population, Observed observed, SpeakerRun speaker, int rate, Duration length) {
    this.population = population;
    this.observed = observed;
    this.speaker = speaker;
    this.rate = rate;
    this.length = length;
  }

  Phase run() {
    // Some Services are created in advance, so that each deleted Service has had its address for a
    // while.
    observed.clear();
    for (int i = 0; i < 2 * rate; i++) {
      create("stock");
    }
    AllocatorBench.await(
        speaker, "the stock's addresses and events", () -> done() && eventsOfAll());
    created.clear();
    var before = population.addresses();
    observed.clear();
    var usage = speaker.usage();
    long from = System.nanoTime();
    changeForAWhile(from);
    long last = System.nanoTime();
    AllocatorBench.await(speaker, "the last addresses", this::done);
    long end = System.nanoTime();
    AllocatorBench.await(
        speaker, "their events", () -> observed.allocationEvents() >= created.size());
    var after = speaker.usage();
    return new Phase(
        "churn of " + rate + " changes/s",
        population.addresses().size(),
        created.size(),
        inVain,
        (end - from) / 1e9,
        (end - last) / 1e9,
        0,
        Distribution.of(created.stream().mapToDouble(observed::millis).toArray()),
        observed.statusWrites(),
        observed.allocationEvents(),
        observed.otherEvents(),
        observed.requests(),
        AllocatorBench.moved(before, population.addresses()),
        after.cpuShareSince(usage),
        AllocatorBench.privateMiB(after),
        speaker.peakMiB());
  }

  private void changeForAWhile(long from) {
    long count = rate * length.toSeconds();
    for (long i = 0; i < count; i++) {
      long due = from + i * 1_000_000_000L / rate;
      while (System.nanoTime() < due) {
        Sleep.until(due);
      }
      switch ((int) (i % CYCLE)) {
        case 0, 2 -> create("churn");
        case 1, 3 -> delete(living.removeFirst());
        default -> population.change("service-" + (1 + i / CYCLE % 100), 1024 + (int) (i % 1000));
      }
    }
  }

  private void create(String prefix) {
    var name = prefix + "-" + ++sequence;
    population.create(name);
    living.addLast(name);
    created.add(name);
  }

  private void delete(String name) {
    population.delete(name);
    if (observed.assignedAt(name) == null) {
      created.remove(name);
      inVain++;
    }
  }

  private boolean eventsOfAll() {
    return observed.allocationEvents() >= created.size();
  }

  private boolean done() {
    return created.stream().allMatch(service -> observed.assignedAt(service) != null);
  }
}
