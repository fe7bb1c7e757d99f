package io.herald.lab.bench.speakers;

import io.herald.lab.bench.Benchmark;
import io.herald.lab.bench.ClassArchive;
import io.herald.lab.bench.ReportPage;
import io.herald.lab.network.LabException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code bin/bench footprint}: the case "rest" of {@link SpeakersCommand}, by number of addresses.
 */
@Command(
    name = "footprint",
    mixinStandardHelpOptions = true,
    description =
        "Memory, threads, CPU and packets of speakers at rest, with and without addresses.")
public final class FootprintCommand extends Benchmark {

  private static final double ORDINARY_TARGET_MB = 80;
  private static final double ALLOCATOR_TARGET_MB = 110;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "how many nodes (default: ${DEFAULT-VALUE})")
  private int nodes;

  @Option(
      names = "--addresses",
      paramLabel = "N",
      split = ",",
      defaultValue = "0,200",
      description = "the numbers of addresses, in rising order (default: ${DEFAULT-VALUE})")
  private List<Integer> addresses = List.of();

  @Option(
      names = "--without-archive",
      description = "remove the archive of preloaded classes, and measure without it")
  private boolean withoutArchive;

  @Mixin private Footprint.Timing timing = new Footprint.Timing();

  @Override
  protected ReportPage measure() {
    if (addresses.stream().anyMatch(number -> number < 0 || number > SpeakerLab.MAX_ADDRESSES)) {
      throw new LabException("--addresses: each must be from 0 to " + SpeakerLab.MAX_ADDRESSES);
    }
    if (withoutArchive) {
      ClassArchive.remove();
    } else {
      ClassArchive.make();
    }
    var measured = new ArrayList<List<Footprint>>();
    boolean archive;
    try (var speakers = SpeakerLab.open("footprint", nodes, SpeakerLab.Setup.PLAIN)) {
      speakers.startGradually();
      for (int number : addresses) {
        speakers.growServices(number);
        measured.add(Footprint.measure(speakers, timing));
      }
      var lab = speakers.lab();
      archive =
          lab.nodes().stream().allMatch(node -> ClassArchive.isUsedBy(lab.speaker(node).pid()));
    }
    var page =
        String.format(
            Locale.ROOT,
            "%s the archive of preloaded classes. The targets are %.0f MB of private memory, and %.0f MB for the allocator's speaker.%n%n%s",
            archive ? "With" : "Without",
            ORDINARY_TARGET_MB,
            ALLOCATOR_TARGET_MB,
            Footprint.table(measured));
    var data =
        Map.of(
            "settleSeconds",
            timing.settleSeconds,
            "windowSeconds",
            timing.windowSeconds,
            "archive",
            archive,
            "ordinaryTargetMb",
            ORDINARY_TARGET_MB,
            "allocatorTargetMb",
            ALLOCATOR_TARGET_MB,
            "speakers",
            measured.stream().flatMap(List::stream).toList());
    return new ReportPage.Rendered(page, data);
  }
}
