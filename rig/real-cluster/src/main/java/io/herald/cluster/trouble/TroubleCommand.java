package io.herald.cluster.trouble;

import io.herald.cluster.ImageArchive;
import io.herald.cluster.LastRelease;
import io.herald.cluster.Network;
import io.herald.cluster.week.Change;
import io.herald.lab.Checkout;
import io.herald.lab.bench.Machine;
import io.herald.lab.bench.Report;
import io.herald.lab.cli.LabCommand;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench trouble}. */
@Command(
    name = "bench trouble",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Lets chance make trouble on a cluster, one or two things at a time, and looks at every"
          + " Service after each as its users do.",
      "",
      "What must hold: an address belongs to one Service; a Service keeps its address; soon after"
          + " the last trouble one node answers for every address, and its page comes; whoever"
          + " was told of a problem had one, and is told no longer when it is gone; within 40 s"
          + " of a node's failure other nodes serve its addresses; no node loses an"
          + " address to duplicate address detection; every speaker is ready again;"
          + " no connection breaks in a move or a short interruption;"
          + " no connection to an application with one pod hangs once its Service answers again;"
          + " and a connection to a spread Service breaks"
          + " only if its own pod or its own node has failed.",
      "",
      "With --week, the steps are the changes of an ordinary week, and faults that only make"
          + " something slow. Clients keep arriving during them, and each has a twin at the node"
          + " port. A connection may then break only if its twin breaks too, and an address may"
          + " fail for at most a second longer than a node port.",
      "",
      "Leaves a page as target/bench/trouble.md, and the logs of each broken truth beside it."
          + " Exit status 0 when none broke, 1 when one did."
    })
public final class TroubleCommand implements Callable<Integer> {
  private static final Pattern RANGE = Pattern.compile("(\\d{1,6})(?:-(\\d{1,6}))?");

  /** A step is slow if it takes longer than the limit divided by this number. */
  private static final int SLOW = 4;

  /** The percentage of the nodes' faults that a reset repairs. */
  static final int USUAL_RESETS = 33;

  /** The values of {@code --only}. */
  static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.of(Trouble.values()).map(Trouble::toString).iterator();
    }
  }

  private enum Place {
    cluster,
    lab
  }

  @Option(
      names = "--seed",
      description = "the same seed makes the same trouble (default: another one each time)")
  private long seed = ThreadLocalRandom.current().nextInt(1, 1_000_000);

  @Option(
      names = "--minutes",
      defaultValue = "10",
      description = "how long (default: ${DEFAULT-VALUE})")
  private int minutes;

  @Option(
      names = "--steps",
      defaultValue = "",
      paramLabel = "3,5-9",
      description = "only these steps, once, whatever time they take")
  private String steps = "";

  @Option(
      names = "--shorten",
      description = "after a broken truth, look for the fewest last steps that break one again")
  private boolean shorten;

  @Option(
      names = "--on",
      defaultValue = "cluster",
      description =
          "${COMPLETION-CANDIDATES}: a real Kubernetes, or the lab, which is faster and has less to"
              + " break (default: ${DEFAULT-VALUE})")
  private Place place = Place.cluster;

  @Option(
      names = "--nodes",
      defaultValue = "3",
      description = "how many (default: ${DEFAULT-VALUE})")
  private int nodes;

  @Option(
      names = "--week",
      description =
          "make ordinary changes and slow faults instead of failures; --only then takes: update, recreate, scale,"
              + " delete-pod, vanish, slow-start, switch-selector, job, port, share, prefer-node,"
              + " flap, busy, lossy-client, lossy-relabelled, stalled-client, cordon, add-node,"
              + " update-speakers, silence, silences, carrier, pause-speaker, pause-kubelet,"
              + " pause-proxy, drop-probes, api-away")
  private boolean week;

  @Option(names = "--no-node-rules", description = "with --week, install without the node rules")
  private boolean noNodeRules;

  @Option(
      names = "--network",
      paramLabel = "PLUGIN",
      description = "with --week, one of ${COMPLETION-CANDIDATES}; see bin/cluster --help")
  private Network network = Network.PLAIN;

  @Option(
      names = "--limit",
      defaultValue = "90",
      paramLabel = "SECONDS",
      description =
          "how soon all must be well again (default: ${DEFAULT-VALUE}); a real Kubernetes has 150"
              + " to catch up with an API server that was away")
  private int limit;

  @Option(
      names = "--cluster-network",
      description = "give the nodes a separate cluster network, which can be unplugged as well")
  private boolean clusterNetwork;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "TROUBLE",
      completionCandidates = Names.class,
      description = "only these troubles, of: ${COMPLETION-CANDIDATES}")
  private List<String> only = List.of();

  @Option(
      names = "--resets",
      paramLabel = "PERCENT",
      description =
          "how many of the nodes' faults are repaired by a reset (default: ${DEFAULT-VALUE})")
  private int resets = USUAL_RESETS;

  @Option(
      names = "--image",
      paramLabel = "TAR",
      description = "Herald's image archive (default: the one that bin/image makes)")
  private @Nullable Path image;

  private final Machine machine = Machine.now();

  public static void main(String[] arguments) {
    System.exit(LabCommand.commandLine(new TroubleCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    validate();
    var story = new Story(sameTrouble(), System.out);
    story.say("seed " + seed);
    if (steps.isEmpty()) {
      long end = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
      for (int next = 1; System.nanoTime() < end; ) {
        var broken = play(story, IntStream.iterate(next, i -> i + 1).boxed(), end);
        next += broken.size();
        if (shorten) {
          shorten(story, broken);
        }
      }
    } else {
      play(story, numbers(steps).stream(), Long.MAX_VALUE);
    }
    System.out.println(write(story));
    return story.isGood() ? 0 : 1;
  }

  /** Rejects invalid values before a cluster is started. */
  void validate() {
    if (minutes < 1 || limit < 1 || nodes < (week ? 1 : 2)) {
      throw new LabException(
          "--minutes and --limit must be 1 or more, --nodes 2 or more, or 1 with --week");
    }
    if (noNodeRules && !week) {
      throw new LabException("--no-node-rules needs --week");
    }
    if (network.hasCilium() && !week) {
      throw new LabException("--network needs --week");
    }
    if (week && (place == Place.lab || clusterNetwork)) {
      throw new LabException("--week cannot be combined with --on lab or --cluster-network");
    }
    if (resets < 0 || resets > 100) {
      throw new LabException("--resets: 0 to 100");
    }
    if (image != null && place == Place.lab) {
      throw new LabException("--image: the lab's speakers run without an image");
    }
    if (image != null && !Files.isRegularFile(image)) {
      throw new LabException("--image: there is no file " + image);
    }
    only.forEach(week ? this::validateChange : this::validateTrouble);
  }

  private void validateChange(String name) {
    if (changes().stream().noneMatch(change -> change.toString().equals(name))) {
      throw new LabException(
          "--only: no change " + name + "; there are " + List.of(Change.values()));
    }
  }

  private void validateTrouble(String name) {
    var trouble = Trouble.named(name);
    if (!possible().contains(trouble)) {
      var needed = trouble.needsClusterNetwork() ? "--cluster-network" : "--on cluster";
      throw new LabException("--only: " + name + " needs " + needed);
    }
  }

  /** The command line with every option on which the steps of a seed depend. */
  String sameTrouble() {
    return "bin/bench trouble --on %s --nodes %d --limit %d --seed %d"
            .formatted(place, nodes, limit, seed)
        + (week ? " --week" : "")
        + (noNodeRules ? " --no-node-rules" : "")
        + (network.hasCilium() ? " --network " + network : "")
        + (clusterNetwork ? " --cluster-network" : "")
        + (only.isEmpty() ? "" : " --only " + String.join(",", only))
        + (resets == USUAL_RESETS ? "" : " --resets " + resets)
        + (image == null ? "" : " --image " + image);
  }

  /** Called after each step, so that a run that ends early still leaves a report. */
  private String write(Story story) {
    return Report.of("trouble", machine, story.page(), seed).write();
  }

  /**
   * Runs steps on a new cluster until an invariant is violated or the time is up. The first step
   * runs even if starting the cluster has used up the time.
   *
   * @return all steps that ran until an invariant was violated
   */
  private List<Integer> play(Story story, Stream<Integer> numbers, long end) throws Exception {
    var played = new ArrayList<Integer>();
    var timeline = new ArrayList<String>();
    try (var run = start(story)) {
      var broken = run.begin();
      story.say("the cluster is up");
      for (var next = numbers.iterator();
          broken.isEmpty() && next.hasNext() && (played.isEmpty() || System.nanoTime() < end); ) {
        int number = next.next();
        long begun = System.nanoTime();
        var step = run.play(number);
        broken = step.outcome().broken();
        played.add(number);
        timeline.add(story.tell(step, Duration.ofNanos(System.nanoTime() - begun)));
        write(story);
        if (broken.isEmpty() && step.outcome().recovery().toSeconds() > limit / SLOW) {
          keepLogs(run, "slow-" + number);
        }
      }
      if (broken.isEmpty()) {
        return List.of();
      }
      story.broke(new Story.Break(played, timeline, broken, Machine.now()));
      write(story);
      keepLogs(run, played.isEmpty() ? "start" : Story.ranges(played));
    }
    return played;
  }

  private void keepLogs(Run run, String name) throws IOException {
    run.keepLogs(Files.createDirectories(Report.folder().resolve("trouble-" + seed + "-" + name)));
  }

  /** Replays more and more of the last steps until an invariant is violated again. */
  private void shorten(Story story, List<Integer> broken) throws Exception {
    for (int some = 1; some < broken.size(); some *= 2) {
      story.say("again, with the last " + some);
      var last = broken.subList(broken.size() - some, broken.size());
      if (!play(story, last.stream(), Long.MAX_VALUE).isEmpty()) {
        return;
      }
    }
  }

  List<Trouble> possible() {
    return Stream.of(Trouble.values())
        .filter(trouble -> place == Place.cluster || trouble.isForLab())
        .filter(trouble -> clusterNetwork || !trouble.needsClusterNetwork())
        .filter(trouble -> only.isEmpty() || only.contains(trouble.toString()))
        .toList();
  }

  List<Change> changes() {
    return Stream.of(Change.values())
        .filter(change -> only.isEmpty() || only.contains(change.toString()))
        .toList();
  }

  private Run start(Story story) throws IOException, InterruptedException {
    return week
        ? new WeekRun(seed, changes(), nodes, !noNodeRules, network, image(), story::say)
        : new FaultRun(
            startCluster(),
            Duration.ofSeconds(limit),
            LastRelease.IMAGE,
            number -> Step.of(seed, number, nodes, possible(), resets));
  }

  private Path image() {
    return image == null ? Checkout.file("image/target/herald-image.tar") : image;
  }

  private TroubledCluster startCluster() throws IOException, InterruptedException {
    if (place == Place.lab) {
      return LabTroubledCluster.start(nodes, clusterNetwork);
    }
    var images = new ArrayList<Path>();
    images.add(image());
    if (possible().contains(Trouble.EARLIER)) {
      images.add(ImageArchive.ofCommit(LastRelease.COMMIT));
    }
    return RealTroubledCluster.start(nodes, clusterNetwork, images);
  }

  /** Parses ranges such as "3,5-9". */
  static List<Integer> numbers(String text) {
    var numbers = new ArrayList<Integer>();
    for (var part : text.split(",")) {
      var range = RANGE.matcher(part.strip());
      if (!range.matches()) {
        throw new LabException("--steps: \"%s\" is no step or range; write 3,5-9".formatted(part));
      }
      int first = Integer.parseInt(range.group(1));
      int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
      if (last < first) {
        throw new LabException(
            "--steps: %s has no steps; write %d-%d".formatted(part, last, first));
      }
      IntStream.rangeClosed(first, last).forEach(numbers::add);
    }
    return numbers;
  }
}
