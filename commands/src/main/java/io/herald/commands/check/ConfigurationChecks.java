package io.herald.commands.check;

import io.herald.allocator.allocation.Unassigned;
import io.herald.allocator.explain.TargetPorts;
import io.herald.commands.cli.Output;
import io.herald.commands.documents.Document;
import io.herald.commands.documents.DocumentException;
import io.herald.commands.documents.DocumentProblems;
import io.herald.commands.documents.Documents;
import io.herald.commands.documents.SnapshotReader;
import io.herald.commands.preview.AllocatorDecisions;
import io.herald.commands.preview.Preview;
import io.herald.commands.preview.PreviewSettings;
import io.herald.configuration.ConfigurationReader;
import io.herald.configuration.CustomResourceReader;
import io.herald.configuration.MistypedRanges;
import io.herald.configuration.ResourceSource;
import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.Unannounced;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the errors and warnings that {@code herald check} reports for a set of Kubernetes objects,
 * which come from files or from a running cluster.
 */
final class ConfigurationChecks {

  private static final String VARIABLE_FIX =
      "substitute the variable first, for example with envsubst";

  private ConfigurationChecks() {}

  /**
   * Returns all problems, errors first.
   *
   * @throws DocumentException if an object does not match the schema of its kind
   */
  static List<ConfigurationProblem> of(
      Documents documents, String namespace, String configMap, PreviewSettings settings)
      throws DocumentException {
    SnapshotReader.State state = new SnapshotReader(namespace, configMap).read(documents);
    ClusterSnapshot snapshot = state.snapshot();
    List<ConfigurationProblem> problems =
        ofConfiguration(documents, documents, snapshot, namespace, configMap);
    if (snapshot.problems().stream().anyMatch(ConfigurationReader::isLackOfPools)) {
      problems = ofPartialConfiguration(problems, documents);
    }
    problems.replaceAll(problem -> withFileHint(problem, documents));
    problems.addAll(likelyMistakes(documents.seenBy(namespace, configMap)));
    problems.addAll(LabelChecks.of(snapshot));
    problems.addAll(SubnetChecks.of(snapshot, documents, namespace, configMap));
    problems.addAll(AnnotationChecks.ofValues(snapshot));
    AllocatorDecisions decisions = new Preview(settings, state.owners()).decisions(snapshot);
    Map<BgpPeer, ObjectRef> peers = peers(documents.seenBy(namespace, configMap), snapshot);
    problems.addAll(PeerLimits.of(peers, snapshot.nodes().values()));
    MessageLimits.ofBgp(documents, namespace, peers.keySet()).ifPresent(problems::add);
    problems.addAll(ClusterLimits.of(documents, decisions));
    if (snapshot.configuration().isPresent()) {
      List<AddressPool> pools = snapshot.configuration().get().pools();
      MessageLimits.ofPools(pools, namespace).ifPresent(problems::add);
      problems.addAll(PrefixLimits.ofPools(pools, namespace));
      for (ServiceKey service : new TreeSet<>(snapshot.services().keySet())) {
        problems.addAll(ofService(service, decisions, documents));
      }
      problems.addAll(AnnotationChecks.ofSharing(decisions));
    }
    problems.sort(Comparator.comparing(problem -> !problem.isError()));
    return problems;
  }

  /**
   * Maps each BGP peer to the object that defines it. Files without a pool yield no complete
   * configuration, so their BGPPeers are parsed one by one.
   */
  private static Map<BgpPeer, ObjectRef> peers(Documents seen, ClusterSnapshot snapshot) {
    Map<BgpPeer, ObjectRef> peers = new LinkedHashMap<>();
    if (snapshot.configuration().isPresent()) {
      BgpConfiguration bgp = snapshot.configuration().get().bgp();
      bgp.peers()
          .forEach(
              peer -> peers.put(peer, Objects.requireNonNull(bgp.peerObjects().get(peer.name()))));
    } else {
      for (ResourceSource source : seen.resources("BGPPeer")) {
        CustomResourceReader.peer(source).ifPresent(peer -> peers.put(peer, source.ref()));
      }
    }
    return peers;
  }

  /**
   * Adjusts the problems of files that contain no pool. Such files are usually only part of a
   * configuration, so the missing pool and references to missing objects become warnings instead of
   * errors.
   */
  private static List<ConfigurationProblem> ofPartialConfiguration(
      List<ConfigurationProblem> problems, Documents documents) {
    Optional<Document> first =
        documents.needingPools().stream().filter(Document::asWritten).findFirst();
    if (first.isEmpty()) {
      problems.replaceAll(problem -> ofUnrelatedFiles(problem, documents));
      return problems;
    }
    List<ConfigurationProblem> downgraded = new ArrayList<>();
    for (ConfigurationProblem problem : problems) {
      if (ConfigurationReader.isLackOfPools(problem)) {
        downgraded.add(
            ConfigurationProblem.warning(
                first.get().ref(),
                "",
                "the files have no IPAddressPool, so they were checked as part of a configuration",
                "to check addresses and references too, add the other files with -f"));
      } else if (ConfigurationReader.isMissingReference(problem)) {
        downgraded.add(
            ConfigurationProblem.warning(
                    problem.object(), problem.field(), problem.reason(), problem.fix())
                .atLine(problem.line()));
      } else {
        downgraded.add(problem);
      }
    }
    return downgraded;
  }

  /**
   * Rewords the error about missing pools for files that contain neither Herald's custom resources
   * nor a LoadBalancer Service. The original error is attached to MetalLB's old ConfigMap, which
   * the user may never have heard of. Other problems are returned unchanged.
   */
  private static ConfigurationProblem ofUnrelatedFiles(
      ConfigurationProblem problem, Documents documents) {
    if (!ConfigurationReader.isLackOfPools(problem)
        || documents.find(problem.object()).isPresent()) {
      return problem;
    }
    for (Document document : documents.all()) {
      if (InputFiles.inValues(document.content()).isPresent()) {
        return new ConfigurationProblem(
            document.ref(),
            "",
            "the pools are in its Helm value configInline, which Herald's chart does not support",
            "save those values as a file, and turn it into resources with kubectl herald convert -f",
            problem.severity());
      }
    }
    return documents.all().stream()
        .filter(Document::asWritten)
        .findFirst()
        .map(
            first ->
                new ConfigurationProblem(
                    first.ref(),
                    "",
                    "there is no configuration of pools in the files",
                    "add the file or directory of your IPAddressPool with -f, or " + problem.fix(),
                    problem.severity()))
        .orElse(problem);
  }

  private static ConfigurationProblem withFileHint(
      ConfigurationProblem problem, Documents documents) {
    if (!ConfigurationReader.isMissingReference(problem)
        || !isFromFile(problem.object(), documents)) {
      return problem;
    }
    return new ConfigurationProblem(
            problem.object(),
            problem.field(),
            problem.reason(),
            "if it is in another file, add that with -f; otherwise " + problem.fix(),
            problem.severity())
        .atLine(problem.line());
  }

  private static boolean isFromFile(ObjectRef object, Documents documents) {
    return documents.find(object).filter(Document::asWritten).isPresent();
  }

  /** Finds configuration that the speakers accept, but that will not work as intended. */
  private static List<ConfigurationProblem> likelyMistakes(Documents seen) {
    List<ResourceSource> pools = seen.resources("IPAddressPool");
    List<ConfigurationProblem> problems = new ArrayList<>(PeerChecks.of(seen));
    problems.addAll(InterfacePatterns.of(seen));
    pools.forEach(pool -> problems.addAll(MistypedRanges.of(pool)));
    for (Document document : seen.configuration().all()) {
      if (pools.isEmpty() && document.kind().equals("ConfigMap")) {
        problems.addAll(MistypedRanges.of(Documents.configMap(document)));
        problems.addAll(PeerChecks.of(Documents.configMap(document)));
      }
    }
    return problems;
  }

  /**
   * Returns the problems of the configuration, but not those of Services.
   *
   * @param given the files
   * @param all the files merged with the cluster that they are meant for
   * @param snapshot the allocator's view of {@code all}
   */
  static List<ConfigurationProblem> ofConfiguration(
      Documents given, Documents all, ClusterSnapshot snapshot, String namespace, String configMap)
      throws DocumentException {
    List<ConfigurationProblem> problems =
        new ArrayList<>(DocumentProblems.of(given, namespace, configMap));
    // If the files have errors, drop the problems of objects that do not exist, such as "there is
    // no configuration". A misspelt kind or a wrong name, which is already reported, is the likely
    // cause.
    boolean isExplained = problems.stream().anyMatch(ConfigurationProblem::isError);
    snapshot.problems().stream()
        .filter(problem -> !isExplained || all.find(problem.object()).isPresent())
        .forEach(problems::add);
    problems.addAll(inOtherNamespaces(given, namespace, configMap));
    return problems;
  }

  /**
   * Returns the errors in configuration objects that are outside Herald's namespace. Herald ignores
   * those objects, but reporting their errors now saves the user a second attempt after correcting
   * the namespace.
   */
  private static List<ConfigurationProblem> inOtherNamespaces(
      Documents documents, String namespace, String configMap) throws DocumentException {
    List<ConfigurationProblem> problems = new ArrayList<>();
    for (String other : new TreeSet<>(documents.configurationNamespaces(configMap))) {
      if (!other.equals(namespace)) {
        new SnapshotReader(other, configMap)
            .read(documents).snapshot().problems().stream()
                .filter(ConfigurationProblem::isError)
                .filter(problem -> isFromFile(problem.object(), documents))
                .forEach(problems::add);
      }
    }
    return problems;
  }

  /** Returns the problems that the allocator would report for a Service. */
  private static List<ConfigurationProblem> ofService(
      ServiceKey key, AllocatorDecisions decisions, Documents documents) {
    ObjectRef service = new ObjectRef("v1", "Service", key.namespace(), key.name(), "");
    List<ConfigurationProblem> problems = new ArrayList<>();
    ClusterSnapshot snapshot = decisions.facts().snapshot();
    decisions
        .unassigned(key)
        .filter(why -> why.cause() != Unassigned.Cause.WAITING_FOR_NETWORK)
        .map(
            why ->
                Optional.ofNullable(snapshot.services().get(key))
                    .flatMap(read -> LabelChecks.unassigned(service, read, snapshot))
                    .orElseGet(
                        () ->
                            new ConfigurationProblem(
                                service,
                                why.field(),
                                "has no address: " + why.reason(),
                                why.reason().contains("${") ? VARIABLE_FIX : why.fix())))
        .ifPresent(problems::add);
    decisions
        .unannounced(key)
        .filter(
            why ->
                !snapshot.nodes().isEmpty()
                    || why.cause() == Unannounced.Cause.SHARED_IP_WITH_SERVICE_SELECTOR)
        .map(
            why ->
                ConfigurationProblem.warning(
                    service, why.cause().field(), why.message(), why.fix()))
        .ifPresent(problems::add);
    Service read = snapshot.services().get(key);
    if (read != null && decisions.isOurs(read)) {
      TargetPorts.of(read, snapshot.endpointsOf(key), Set.of()).problems().stream()
          .map(
              problem ->
                  ConfigurationProblem.warning(
                      service, "spec.ports", problem.message(), problem.fix()))
          .forEach(problems::add);
      if (decisions.unannounced(key).isEmpty() && !isFromFile(service, documents)) {
        reportedBySpeakers(service, read).ifPresent(problems::add);
      }
    }
    problems.addAll(decisions.unmet(key));
    return problems;
  }

  /**
   * Returns a warning if a running Service's condition says that it is not announced because the
   * nodes lack the configured interface or a BGP router. Only the speakers can detect these two
   * causes, so the rest of the check assumes that interfaces and routers exist.
   */
  private static Optional<ConfigurationProblem> reportedBySpeakers(
      ObjectRef object, Service service) {
    Set<String> causes =
        Set.of(
            Unannounced.Cause.NO_SUCH_INTERFACE.toString(), Unannounced.Cause.NO_ROUTER.toString());
    return Optional.ofNullable(service.conditions().get(ServiceCondition.ANNOUNCED))
        .filter(condition -> !condition.holds() && causes.contains(condition.reason()))
        .map(ServiceCondition::message)
        .filter(message -> message.contains("; "))
        .map(
            message -> {
              int end = message.lastIndexOf("; ");
              return ConfigurationProblem.warning(
                  object, "", message.substring(0, end), message.substring(end + 2));
            });
  }

  /**
   * Converts a problem to a row of the command's output. The field {@code source} has the file and
   * line of the problem.
   */
  static Map<String, Object> row(ConfigurationProblem problem, Documents documents) {
    Optional<Document> document = documents.find(problem.object());
    // The fields of MetalLB's old configuration, such as "address-pools", lie in the text under
    // data.config. All other fields are paths in the object itself.
    boolean inText =
        problem.object().kind().equals("ConfigMap")
            && document
                .filter(found -> found.content().has(problem.field().split("\\.", 2)[0]))
                .isEmpty();
    String field = inText ? "data.config" : problem.field();
    // The line number of a problem in MetalLB's old ConfigMap counts from the start of the text
    // under data.config. Convert it to a position in the file.
    Optional<String> exact =
        problem.line() > 0
            ? document.flatMap(found -> found.positionInText(problem.line()))
            : Optional.empty();
    String reason = exact.isPresent() ? problem.reason() : problem.message();
    return Output.row(
        "severity", problem.isError() ? "error" : "warning",
        "object", problem.object().toString(),
        "field", problem.field(),
        "reason", reason,
        "fix", problem.fix(),
        "source", exact.or(() -> document.map(found -> found.position(field))).orElse(""));
  }
}
