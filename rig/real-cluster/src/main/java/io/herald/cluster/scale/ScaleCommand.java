package io.herald.cluster.scale;

import io.herald.cluster.scale.Turn.Part;
import io.herald.lab.ClusterApi;
import io.herald.lab.bench.Autogrouping;
import io.herald.lab.bench.Machine;
import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.bench.Report;
import io.herald.lab.bench.cluster.Grants;
import io.herald.lab.cli.LabCommand;
import io.herald.lab.network.LabException;
import java.nio.file.Files;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench scale}. */
@Command(
    name = "bench scale",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures what a new Service and a changed EndpointSlice cost among thousands of Services, on"
          + " three nodes with the node rules. CPU time is that of all speakers and the programs"
          + " that they run. kube-proxy ignores the Services.",
      "",
      "It writes target/bench/scale.md with the logs beside it. The exit status is 0 if everything"
          + " was measured, and otherwise 1."
    })
public final class ScaleCommand implements Callable<Integer> {
  private static final String NAME = "scale";
  private static final int MAX_SERVICES = 9000;

  private enum Place {
    cluster,
    lab
  }

  @Option(
      names = "--on",
      description = "${COMPLETION-CANDIDATES}; the lab fills faster (default: ${DEFAULT-VALUE})")
  private Place place = Place.cluster;

  @Option(
      names = "--services",
      paramLabel = "N",
      split = ",",
      defaultValue = "10,2000,5000",
      description = "with how many load balancers (default: ${DEFAULT-VALUE})")
  private List<Integer> sizes = List.of();

  @Option(
      names = "--others",
      paramLabel = "N",
      description =
          "measure the smallest size again beside this many Services of type ClusterIP, whose pods"
              + " change; 0 for none (default: ${DEFAULT-VALUE})")
  private int others = 2000;

  @Option(
      names = "--versions",
      paramLabel = "COMMIT",
      split = ",",
      defaultValue = Version.CHECKOUT,
      description = "earlier commits, or ${DEFAULT-VALUE} (default: ${DEFAULT-VALUE})")
  private List<String> versionNames = List.of();

  @Option(
      names = "--only",
      paramLabel = "PART",
      split = ",",
      defaultValue = "bulk,changes,takeover",
      description =
          "some of ${COMPLETION-CANDIDATES}; bulk adds 500 Services at once, and takeover and restart happen only at the largest size (default: ${DEFAULT-VALUE})")
  private Set<Part> parts = EnumSet.noneOf(Part.class);

  @Option(names = "--dual-stack", description = "give each Service both IP families")
  private boolean dualStack;

  @Option(names = "--bgp", description = "also advertise the addresses to two routers, in the lab")
  private boolean bgp;

  private final Machine machine = Machine.now();
  private final Map<String, Map<Figure, Double>> columns = new LinkedHashMap<>();

  public static void main(String[] arguments) {
    Autogrouping.offWhileRunning();
    System.exit(LabCommand.commandLine(new ScaleCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (sizes.stream().anyMatch(n -> n < 1 || n > MAX_SERVICES)) {
      throw new LabException("--services: each must be from 1 to " + MAX_SERVICES);
    }
    if (others < 0 || others > MAX_SERVICES) {
      throw new LabException("--others: must be from 0 to " + MAX_SERVICES);
    }
    if (bgp && place != Place.lab) {
      throw new LabException("--bgp: needs --on lab");
    }
    var versions = new ArrayList<Version>();
    for (var name : versionNames) {
      versions.add(Version.of(name));
    }
    try {
      for (var version : versions) {
        measureOnNewSite(version);
      }
    } finally {
      System.out.println(System.lineSeparator() + write());
    }
    return 0;
  }

  private void measureOnNewSite(Version version) throws Exception {
    progress("starting the " + place);
    try (Site site = place == Place.lab ? LabSite.start(bgp) : ClusterSite.start(version);
        var api = ClusterApi.open(Optional.of(site.kubeconfig()));
        var grants = new Grants(api, Services.NAMESPACE)) {
      try {
        site.install(version);
        var services = new Services(site, api, grants, dualStack);
        var speakers = new Speakers(site, api);
        speakers.awaitReady();
        var rising = sizes.stream().sorted().distinct().toList();
        for (int size : rising) {
          var title = version.name() + ", " + size;
          var chosen = EnumSet.copyOf(parts);
          if (size < rising.get(rising.size() - 1)) {
            // A restart causes events for minutes, and a takeover leaves a node off.
            chosen.removeAll(Set.of(Part.takeover, Part.restart));
          }
          new Turn(speakers, services, column(title)).measure(size, chosen);
          if (size == rising.get(0) && others > 0) {
            new Turn(speakers, services, column(title + " + " + others + " ClusterIP"))
                .measureOthers(others);
          }
          write();
        }
      } finally {
        var logs = Report.folder().resolve(NAME + "-logs").resolve(version.name());
        site.keepLogs(Files.createDirectories(logs));
      }
    }
  }

  private Map<Figure, Double> column(String title) {
    progress("starting " + title);
    return columns.computeIfAbsent(title, unused -> new EnumMap<>(Figure.class));
  }

  private String write() {
    return Report.of(NAME, machine, table(columns), columns).write();
  }

  /** Returns a row for each figure that any column has. */
  static String table(Map<String, Map<Figure, Double>> columns) {
    var table =
        new MarkdownTable(
            Stream.concat(Stream.of(""), columns.keySet().stream()).toArray(String[]::new));
    for (var figure : Figure.values()) {
      var values = columns.values().stream().map(c -> Optional.ofNullable(c.get(figure))).toList();
      if (values.stream().anyMatch(Optional::isPresent)) {
        var cells = values.stream().map(value -> value.map(figure::format).orElse(""));
        table.row(Stream.concat(Stream.of(figure.title()), cells).toArray());
      }
    }
    return table.toString();
  }

  static void progress(String text) {
    System.err.printf("%tT  %s%n", LocalTime.now(), text);
  }
}
