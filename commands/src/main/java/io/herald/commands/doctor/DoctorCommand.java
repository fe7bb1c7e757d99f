package io.herald.commands.doctor;

import com.google.gson.JsonObject;
import io.herald.allocator.explain.AllocatorProblems;
import io.herald.commands.access.AccessException;
import io.herald.commands.cli.Output;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.client.ClusterSubcommand;
import io.herald.commands.client.DownNodes;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.report.ApiRecordsOutput;
import io.herald.commands.report.DataPlaneNote;
import io.herald.commands.report.ExternalIpsCheck;
import io.herald.commands.report.FixAdvice;
import io.herald.commands.report.ProblemOutput;
import io.herald.commands.report.ReturnPaths;
import io.herald.commands.report.StrictOption;
import io.herald.kubernetes.watch.StoredCluster;
import io.herald.model.json.Json;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.view.ReportedChecks;
import io.herald.view.SpeakerPod;
import io.herald.view.SpeakerStatuses;
import io.herald.view.SpeakerUpdate;
import io.herald.view.Speakers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code herald doctor}: diagnoses speakers, nodes, the network and settings. */
@Command(
    name = "doctor",
    description = {
      "Lists the problems that 'status' shows, each with its fix. It also checks what takes longer or needs more permissions: the settings, the pod network, interfaces that receive nothing, a second load balancer, and mixed versions.",
      "",
      "It changes nothing, and connects only to the API server."
    },
    exitCodeList = {
      "0:no errors; there may be other problems",
      "1:errors were found; with --strict, any problem was found",
      ClusterSubcommand.NO_ANSWER,
      Subcommand.INTERNAL_ERROR
    })
public final class DoctorCommand extends ClusterSubcommand {

  private static final String DAEMON_SETS = "/apis/apps/v1/daemonsets";

  /** The API paths of the workloads whose images are searched for other load balancers. */
  private static final List<String> WORKLOADS =
      List.of(DAEMON_SETS, "/apis/apps/v1/deployments", "/api/v1/namespaces/kube-system/pods");

  @Mixin private Output output = new Output();
  @Mixin private StrictOption strictOption = new StrictOption();

  @Override
  protected int run(HeraldClient client, ProgressLine progress) throws IOException {
    Speakers speakers = client.speakersAndNodes();
    SpeakerStatuses statuses = speakers.statuses();
    List<JsonObject> nodeObjects = list(client, progress, "/api/v1/nodes");
    Set<String> nodes =
        nodeObjects.stream()
            .map(node -> Json.text(node, "metadata", "name"))
            .collect(Collectors.toSet());
    List<JsonObject> workloads = workloads(client, progress);
    Optional<Problem> refusal = client.refusedPods(speakers, progress::note);
    List<Problem> findings = new ArrayList<>(refusal.stream().toList());
    Set<String> down = DownNodes.among(nodeObjects);
    FixAdvice advice = FixAdvice.read(client);
    // A new pod on a node that is down says nothing about the update.
    StoppedUpdateCheck.findings(client.podList(), speakers).stream()
        .filter(problem -> !down.contains(problem.subject()))
        .forEach(findings::add);
    findings.addAll(settingsAndUpdate(client, progress, workloads, speakers, down, advice));
    findings.addAll(MisplacedAnnotationsCheck.findings(workloads));
    findings.addAll(
        DoctorChecks.findings(
            new DoctorChecks.Input(speakers, nodes, client.metrics(speakers), workloads)));
    // If the API server refuses to create the speakers' pods, drop the warning about nodes without
    // a speaker, which is only a consequence.
    findings.removeIf(
        problem -> refusal.isPresent() && problem.is(ProblemCode.NODE_WITHOUT_SPEAKER));
    daemonSet(client, workloads)
        .ifPresent(
            daemonSet ->
                findings.replaceAll(
                    new UntoleratedTaints(
                            nodeObjects.stream()
                                .filter(
                                    node ->
                                        speakers.on(Json.text(node, "metadata", "name")).isEmpty())
                                .toList(),
                            daemonSet)
                        ::addTo));
    Optional<String> update =
        new SpeakerUpdate(speakers).note().filter(unused -> refusal.isEmpty());
    deadEndpointPermissions(client, progress, workloads)
        .flatMap(
            DeadEndpointsCheck.isEnabled(speakers)
                ? DeadEndpointsCheck::findingWhenEnabled
                : DeadEndpointsCheck::findingWhenDisabled)
        .ifPresent(findings::add);
    findings.addAll(
        CiliumPoolsCheck.findings(
            client.cluster(),
            CiliumConfigMap.read(client.cluster(), workloads),
            speakers.settings().loadBalancerClass(),
            progress::note));
    if (speakers.allocator().isEmpty()) {
      // The allocator has not reported its problems, so derive the Services' problems from the
      // Service objects in the API.
      findings.addAll(
          Problem.summarize(
              list(client, progress, "/api/v1/services").stream()
                  .map(StoredCluster::service)
                  .flatMap(service -> AllocatorProblems.ofObject(service).stream())
                  .toList()));
    }
    findings.addAll(ExternalIpsCheck.read(client.cluster(), progress::note).findings());
    List<String> replies = returnPathNotes(client, progress, speakers);
    ReportedChecks checks = new ReportedChecks(speakers);
    List<String> notes = new ArrayList<>();
    DataPlaneNote.of(speakers, advice).ifPresent(notes::add);
    update.ifPresent(notes::add);
    ApiServerAddressCheck.finding(kubeProxyConfig(client), speakers.plan())
        .ifPresent(findings::add);
    findings.sort(Comparator.comparing(Problem::severity));
    findings.replaceAll(advice::adapt);
    ApiRecordsOutput apiRecords = ApiRecordsOutput.read(client, progress, statuses);
    if (findings.isEmpty() && output.isTable()) {
      printLine("No problems found with " + count(speakers.all().size(), "speaker") + ".");
    }
    if (output.isTable()) {
      ProblemOutput.print(out(), findings);
      apiRecords.print(out());
      checks.note().ifPresent(this::printLine);
      replies.forEach(this::printLine);
      notes.forEach(this::printLine);
    } else {
      output.print(
          out(),
          apiRecords.addTo(
              Output.row(
                  "problems",
                  findings.stream().map(ProblemOutput::row).toList(),
                  "replies",
                  replies,
                  "forwardingUnknown",
                  checks.unknown(),
                  "notes",
                  notes)));
    }
    return strictOption.exitStatus(findings, Problem.Severity.ERROR);
  }

  /**
   * Returns a note for each pool whose replies leave a node on another interface than the one on
   * which the requests arrive. If the necessary data cannot be read, it tells the user and returns
   * none, so that the other checks still run.
   */
  private static List<String> returnPathNotes(
      HeraldClient client, ProgressLine progress, Speakers speakers) {
    if (speakers.answering().isEmpty()) {
      return List.of();
    }
    try {
      return ReturnPaths.notes(client.allocator(speakers, progress::note).placement(""), speakers);
    } catch (IOException e) {
      progress.note("skipped the check of return paths: " + e.getMessage());
      return List.of();
    }
  }

  /**
   * Returns kube-proxy's ConfigMap, or an empty tree if it does not exist or the user may not read
   * it.
   */
  private static JsonObject kubeProxyConfig(HeraldClient client) throws AccessException {
    try {
      return client.cluster().get(ApiServerAddressCheck.KUBE_PROXY_CONFIG);
    } catch (AccessException e) {
      if (e.isUnauthorizedOrForbidden() || e.isNotFound()) {
        return new JsonObject();
      }
      throw e;
    }
  }

  /**
   * Lists all DaemonSets and Deployments, and the pods in kube-system, as far as the user may. For
   * a user with read-only access to Herald, the result has only the DaemonSets in Herald's
   * namespace.
   */
  private static List<JsonObject> workloads(HeraldClient client, ProgressLine progress)
      throws IOException {
    List<JsonObject> workloads = new ArrayList<>();
    List<String> forbidden = new ArrayList<>();
    for (String path : WORKLOADS) {
      try {
        workloads.addAll(client.cluster().list(path));
      } catch (AccessException e) {
        if (!e.isUnauthorizedOrForbidden()) {
          throw e;
        }
        forbidden.add(path);
      }
    }
    if (!forbidden.isEmpty()) {
      progress.note(
          "skipped the check of whether another load balancer runs; it needs the permission to list"
              + " DaemonSets and Deployments in all namespaces, and pods in kube-system");
    }
    if (forbidden.contains(DAEMON_SETS)) {
      String own = "/apis/apps/v1/namespaces/" + client.namespace() + "/daemonsets";
      workloads.addAll(list(client, progress, own));
    }
    return workloads;
  }

  /**
   * Checks the settings that the speakers' DaemonSet takes from a ConfigMap, and whether they or an
   * update wait for a node that is down.
   */
  private static List<Problem> settingsAndUpdate(
      HeraldClient client,
      ProgressLine progress,
      List<JsonObject> workloads,
      Speakers speakers,
      Set<String> down,
      FixAdvice advice)
      throws IOException {
    String namespacePath = "/namespaces/" + client.namespace();
    Optional<JsonObject> daemonSet = daemonSet(client, workloads);
    if (daemonSet.isEmpty()) {
      return List.of();
    }
    String name = SettingsCheck.source(daemonSet.get()).orElseThrow();
    List<JsonObject> roles =
        list(client, progress, "/apis/rbac.authorization.k8s.io/v1" + namespacePath + "/roles");
    // Select the ConfigMap by name, so that an RBAC rule for just this ConfigMap allows the list.
    Map<String, String> byName = Map.of("fieldSelector", "metadata.name=" + name);
    List<Problem> problems = new ArrayList<>();
    Optional<Problem> pending = Optional.empty();
    for (JsonObject configMap :
        list(client, progress, "/api/v1" + namespacePath + "/configmaps", byName)) {
      if (Json.text(configMap, "metadata", "name").equals(name)) {
        problems.addAll(SettingsCheck.findings(daemonSet.get(), configMap, roles));
        if (new SpeakerUpdate(speakers).nodes().isEmpty()) {
          pending =
              runningSettings(client, speakers)
                  .flatMap(
                      running -> SettingsCheck.notApplied(daemonSet.get(), configMap, running));
        }
      }
    }
    if (!down.isEmpty()) {
      pending =
          WaitingUpdateCheck.finding(
              DownNodes.update(client, daemonSet.get(), SpeakerPod.LABELS, down),
              pending,
              advice.forcedUpdate());
    }
    pending.ifPresent(problems::add);
    return problems;
  }

  /**
   * Returns the settings with which the oldest responding speaker runs. Speakers read their
   * settings only at startup, so the oldest is the last to pick up a change.
   */
  private static Optional<JsonObject> runningSettings(HeraldClient client, Speakers speakers) {
    return speakers.answering().stream()
        .min(Comparator.comparing(view -> view.pod().history().created()))
        .flatMap(view -> client.variables(view.pod()));
  }

  private static Optional<JsonObject> daemonSet(HeraldClient client, List<JsonObject> workloads) {
    return workloads.stream()
        .filter(workload -> Json.text(workload, "metadata", "namespace").equals(client.namespace()))
        .filter(workload -> SettingsCheck.source(workload).isPresent())
        .findFirst();
  }

  /**
   * Reads the ClusterRoles, ClusterRoleBindings and admission policy bindings that decide whether
   * the speakers may mark a dead node's pods as not ready. If the user may not read them, it prints
   * a note and returns empty.
   */
  private static Optional<DeadEndpointsCheck.Permissions> deadEndpointPermissions(
      HeraldClient client, ProgressLine progress, List<JsonObject> workloads) throws IOException {
    String account =
        daemonSet(client, workloads)
            .map(
                daemonSet -> Json.text(daemonSet, "spec", "template", "spec", "serviceAccountName"))
            .orElse("speaker");
    try {
      String roles = "/apis/rbac.authorization.k8s.io/v1/clusterrole";
      return Optional.of(
          new DeadEndpointsCheck.Permissions(
              client.namespace(),
              account,
              client
                  .cluster()
                  .list("/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings"),
              client.cluster().list(roles + "s"),
              client.cluster().list(roles + "bindings")));
    } catch (AccessException e) {
      if (!e.isUnauthorizedOrForbidden()) {
        throw e;
      }
      progress.note("skipped a check: " + e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Lists the ValidatingAdmissionPolicyBindings, or returns empty if the API server is too old to
   * have them.
   */
  private static List<JsonObject> list(HeraldClient client, ProgressLine progress, String path)
      throws IOException {
    return list(client, progress, path, Map.of());
  }

  /**
   * Lists the objects at an API path. If the user lacks the permission, it prints a note and
   * returns an empty list, so that the other checks still run.
   */
  private static List<JsonObject> list(
      HeraldClient client, ProgressLine progress, String path, Map<String, String> query)
      throws IOException {
    try {
      return client.cluster().list(path, query);
    } catch (AccessException e) {
      if (!e.isUnauthorizedOrForbidden()) {
        throw e;
      }
      progress.note("skipped a check: " + e.getMessage());
      return List.of();
    }
  }
}
