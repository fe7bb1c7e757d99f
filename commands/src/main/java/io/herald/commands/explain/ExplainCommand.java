package io.herald.commands.explain;

import com.google.gson.JsonObject;
import io.herald.allocator.explain.AddressesAnswer;
import io.herald.allocator.explain.ServiceAnswer;
import io.herald.commands.access.AccessException;
import io.herald.commands.cli.Output;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.client.AllocatorClient;
import io.herald.commands.client.ClusterSubcommand;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.report.ApiRecordsOutput;
import io.herald.commands.report.DynamicPoolRows;
import io.herald.commands.report.ExternalIpsCheck;
import io.herald.commands.report.FixAdvice;
import io.herald.commands.report.NodeRulesNotes;
import io.herald.commands.report.ProblemOutput;
import io.herald.commands.report.ReturnPaths;
import io.herald.commands.report.SpreadShares;
import io.herald.commands.report.TakeoverNotes;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.watch.StoredCluster;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Candidate;
import io.herald.model.problem.Problem;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.state.AllocatorSection;
import io.herald.view.Speakers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code herald explain}: shows whether a Service is announced, and if not, why. */
@Command(
    name = "explain",
    description = {
      "Says whether a Service is announced, and where; if not, the reason and what to do.",
      "",
      "It tests the Service's TCP ports through the node that announces it, and through that node's node ports.",
      "",
      "It also lists the Service's addresses with their owners, standbys and last five moves, and all nodes, with"
          + " the reason if a node may not announce it. If the Service has no address, it lists all"
          + " pools with the reason why each cannot serve it."
    },
    exitCodeList = {
      "0:the Service is announced",
      "1:the Service is not announced, fails the test, none of its ports leads to a pod, or no Service has the address",
      ClusterSubcommand.NO_ANSWER,
      Subcommand.INTERNAL_ERROR
    })
public final class ExplainCommand extends ClusterSubcommand {

  private static final Pattern NAME =
      Pattern.compile("(?:(?:service|services|svc)/)?(?:([^/]+)/)?([^/]+)");

  @Parameters(
      paramLabel = "SERVICE",
      description = "service/NAME, svc/NAME, NAME, NAMESPACE/NAME or an address.")
  private String service = "";

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "The Service's namespace. Default: that of the kubeconfig's context.")
  private @Nullable String namespace;

  @Mixin private Output output = new Output();

  @Override
  protected int run(HeraldClient client, ProgressLine progress) throws IOException {
    Optional<IpAddress> address = IpAddress.tryParse(service);
    if (address.isEmpty()) {
      ServiceKey key = key();
      return explain(key, client, client.speakersAndNodes(), progress);
    }
    Speakers speakers = client.speakersAndNodes();
    AllocatorClient allocator = client.allocator(speakers, progress::note);
    Optional<AddressesAnswer> reported = allocator.reportedAddresses();
    AddressUse use =
        AddressUse.of(
            address.get(), reported.isPresent() ? reported.get() : allocator.estimatedAddresses());
    if (use.users().isEmpty()) {
      if (output.isTable()) {
        printLine(use.message());
      } else {
        output.print(
            out(),
            Output.row(
                "address",
                address.get().toString(),
                "state",
                use.state(),
                "message",
                use.message()));
      }
      return reported.isPresent() ? PROBLEMS : UNKNOWN;
    }
    ServiceKey key =
        use.users().stream()
            .filter(user -> user.namespace().equals(namespace))
            .findFirst()
            .orElse(use.users().get(0));
    if (use.users().size() > 1) {
      progress.note(
          "%d Services share %s; this explains %s"
              .formatted(use.users().size(), address.get(), key));
    }
    return explain(key, client, speakers, progress);
  }

  private int explain(ServiceKey key, HeraldClient client, Speakers speakers, ProgressLine progress)
      throws IOException {
    JsonObject object = read(client, key);
    Service written = StoredCluster.service(object);
    ServiceAnswer decision =
        client.allocator(speakers, progress::note).service(key, written.resourceVersion()::equals);
    Diagnosis announcement = Diagnosis.of(written, decision, speakers);
    Service found = decision.asAnnounced(written);
    TestedAddresses tests =
        announcement.isAnnounced()
            ? TestedAddresses.run(found, object, client, speakers)
            : TestedAddresses.NONE;
    Diagnosis diagnosis = tests.failure().orElse(announcement);
    List<Problem> problems =
        Stream.concat(
                decision.problems().stream(),
                ExternalIpsCheck.read(client.cluster(), progress::note).findings(key).stream())
            .toList();
    if (!diagnosis.remedy().isText() || !problems.isEmpty()) {
      FixAdvice advice = FixAdvice.read(client);
      diagnosis = diagnosis.wordedBy(advice);
      problems = problems.stream().map(advice::adapt).toList();
    }
    List<Map<String, Object>> addresses = new ArrayList<>();
    for (IpAddress address : found.ingress()) {
      addresses.add(address(address, found, client, speakers));
    }
    List<Map<String, Object>> moves =
        decision.addresses().stream()
            .flatMap(address -> address.moves().stream())
            .map(ExplainCommand::move)
            .toList();
    Optional<String> externalIps = Diagnosis.ofExternalIps(object);

    boolean served = decision.ours() || !decision.foreign().isEmpty();
    List<Map<String, Object>> nodes =
        served
            ? NodeEligibility.of(found, decision, speakers).stream()
                .map(ExplainCommand::node)
                .toList()
            : List.of();
    List<Map<String, Object>> pools = decision.pools().stream().map(ExplainCommand::pool).toList();
    List<Map<String, Object>> shares =
        SpreadShares.shares(found, speakers).stream().map(ExplainCommand::share).toList();
    List<Map<String, Object>> leases = new DynamicPoolRows(speakers.allocation()).leases(found);
    List<String> takeovers = TakeoverNotes.explain(found.ingress(), speakers);
    List<String> replies = ReturnPaths.explain(found, decision, speakers);
    List<String> hints =
        decision.ours()
            ? ConnectionHints.read(client.cluster(), object, tests.accepting())
            : List.of();
    ProbeStatus probes = ProbeStatus.of(written);
    ApiRecordsOutput apiRecords =
        diagnosis.isUnknown()
            ? ApiRecordsOutput.read(
                client, progress, stored -> stored.service().equals(key.toString()))
            : ApiRecordsOutput.NONE;
    if (output.isTable()) {
      printLine(diagnosis.line());
      tests.sentences().forEach(this::printLine);
      ProblemOutput.print(out(), problems);
      hints.forEach(this::printLine);
      found
          .failure(ServiceCondition.SPREAD)
          .ifPresent(cause -> printLine("It is not spread: " + cause));
      decision.leftOut().forEach(cause -> printLine("A node is left out: " + cause));
      if (!speakers.statuses().isAllUnknown()) {
        List.of(pools, addresses, moves, leases, shares, nodes)
            .forEach(rows -> Output.section(out(), rows));
      }
      List<String> probing =
          served && !addresses.isEmpty() ? List.of(probes.sentence()) : List.of();
      printNotes(
          Stream.of(NodeRulesNotes.explain(found, speakers), replies, takeovers, probing)
              .flatMap(List::stream)
              .toList());
      apiRecords.print(out());
      externalIps.ifPresent(this::printLine);
    } else {
      output.print(
          out(),
          apiRecords.addTo(
              Output.row(
                  "service",
                  key.toString(),
                  "cause",
                  diagnosis.cause(),
                  "message",
                  diagnosis.message(),
                  "fix",
                  diagnosis.fix(),
                  "problems",
                  problems.stream().map(ProblemOutput::row).toList(),
                  "tests",
                  tests.rows(),
                  "hints",
                  hints,
                  "addresses",
                  addresses,
                  "moves",
                  moves,
                  "nodes",
                  nodes,
                  "pools",
                  pools,
                  "leases",
                  leases,
                  "shares",
                  shares,
                  "rules",
                  NodeRulesNotes.explain(found, speakers),
                  "replies",
                  replies,
                  "takeovers",
                  takeovers,
                  "probed",
                  served && probes.allowsProbes(),
                  "leftOut",
                  decision.leftOut(),
                  "notSpread",
                  found.failure(ServiceCondition.SPREAD).orElse(""))));
    }
    if (diagnosis.isUnknown()) {
      return UNKNOWN;
    }
    return diagnosis.isAnnounced() && !decision.refusesConnections() ? SUCCESS : PROBLEMS;
  }

  /** Prints background information, which follows the tables so that it hides no finding. */
  private void printNotes(List<String> notes) {
    if (!notes.isEmpty()) {
      printLine("");
      notes.forEach(this::printLine);
    }
  }

  private static JsonObject read(HeraldClient client, ServiceKey key) throws IOException {
    try {
      return client
          .cluster()
          .get("/api/v1/namespaces/%s/services/%s".formatted(key.namespace(), key.name()));
    } catch (AccessException e) {
      throw e.isNotFound()
          ? new IOException("there is no Service " + key + "; name its namespace with -n", e)
          : e;
    }
  }

  private ServiceKey key() throws IOException {
    Matcher name = NAME.matcher(service);
    if (!name.matches()) {
      throw new IOException(
          "\"" + service + "\" is not of the form service/NAME, NAME or NAMESPACE/NAME");
    }
    String before = name.group(1);
    if (before != null && namespace != null && !before.equals(namespace)) {
      throw new IOException("\"%s\" conflicts with -n %s".formatted(service, namespace));
    }
    String where = Optional.ofNullable(before).or(() -> Optional.ofNullable(namespace)).orElse("");
    return new ServiceKey(
        where.isEmpty() ? ApiConnection.defaultNamespace(kubeconfig()) : where, name.group(2));
  }

  private Map<String, Object> address(
      IpAddress address, Service service, HeraldClient client, Speakers speakers)
      throws IOException {
    List<String> candidates =
        speakers.plan().assignment(address).stream()
            .flatMap(assignment -> assignment.candidates().stream())
            .map(Candidate::node)
            .toList();
    List<String> down =
        candidates.stream().filter(speakers.statuses().down()::containsKey).toList();
    // Append "(down)" to the names of dead nodes only in the table. JSON and YAML keep the plain
    // names for scripts, and list the dead nodes in the field "down".
    List<String> names =
        candidates.stream()
            .map(node -> output.isTable() && down.contains(node) ? node + " (down)" : node)
            .toList();
    AddressHistory history = AddressHistory.of(address.toString(), service.key(), client, speakers);
    Map<String, Object> row =
        Output.row(
            "address", address.toString(),
            "pool", Annotations.allocatedFrom(service).orElse(""),
            "node", names.isEmpty() ? "" : names.get(0),
            "standbys", names.stream().skip(1).toList(),
            "since", history.since(),
            "movedFrom", history.from(),
            "because", history.reason());
    if (!output.isTable()) {
      row.put("down", down);
    }
    return row;
  }

  private static Map<String, Object> move(AllocatorSection.LastMove move) {
    return Output.row(
        "address", move.address(),
        "movedAt", move.at(),
        "from", move.from(),
        "to", move.to(),
        "because", move.reason());
  }

  private static Map<String, Object> share(SpreadShares.Share share) {
    return Output.row(
        "address", share.address(),
        "spreadTo", share.node(),
        "percent", share.percent(),
        "packets", share.packets(),
        "bytes", share.bytes());
  }

  private static Map<String, Object> node(ServiceAnswer.Eligibility entry) {
    return Output.row("node", entry.node(), "mayAnnounce", entry.may(), "reason", entry.reason());
  }

  private static Map<String, Object> pool(ServiceAnswer.Pool verdict) {
    return Output.row(
        "pool", verdict.pool(),
        "usable", verdict.objection().isEmpty() ? "yes" : "no",
        "reason", verdict.objection());
  }
}
