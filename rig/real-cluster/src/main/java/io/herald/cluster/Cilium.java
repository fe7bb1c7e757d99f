package io.herald.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.Kubectl;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabDirectory;
import io.herald.lab.network.LabException;
import io.herald.lab.network.ProgramResult;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The real Cilium of a cluster. Its chart provides the ConfigMap {@code cilium-config} and the
 * permissions. The agents run as plain programs on the nodes, and the operator on the API server's
 * host, because there are no images. The resources in {@code cilium/} keep them away from the
 * machine's own control groups, eBPF file system and sysctls. Thread-safe.
 */
public final class Cilium {
  /** The agent's name for {@link Machine#stop}, {@link Machine#start} and the like. */
  public static final String AGENT = "cilium-agent";

  private static final String OPERATOR = "cilium-operator";
  private static final String AGENT_SOCKET = "/run/cilium/cilium.sock";
  private static final String BUILD = "rig/real-cluster/cilium/build";
  private static final String HELM = "rig/real-cluster/helm/install";
  private static final String ACCOUNT = "CN=system:serviceaccount:kube-system:";
  private static final Pattern WORKLOAD = Pattern.compile("(?m)^kind: (DaemonSet|Deployment)$");
  private static final Duration START_LIMIT = Duration.ofMinutes(10);

  private final Path programs = folderOf(BUILD);
  private final Path helm = folderOf(HELM).resolve("helm");
  private final Host host;
  private final Path folder;
  private final Kubectl kubectl;
  private final List<Machine> machines;
  private final Daemon operator;
  private final List<String> values;

  /**
   * @param host where the operator runs
   * @param folder for the operator's files, outside /run
   */
  Cilium(
      Network network, Host host, Path folder, Path logs, Kubectl kubectl, List<Machine> machines) {
    this.host = host;
    this.folder = folder;
    this.kubectl = kubectl;
    this.machines = List.copyOf(machines);
    values = new ArrayList<>(network.chartValues());
    var command = List.of(folder.resolve(OPERATOR).toString());
    operator =
        new Daemon(OPERATOR, host::namespace, command, Map.of(), logs.resolve(OPERATOR + ".log"));
  }

  /** Whether Cilium is built, and Helm and the compiler for its eBPF programs are installed. */
  public static boolean isBuilt() {
    return Programs.installedBy(BUILD).isPresent()
        && Programs.installedBy(HELM).isPresent()
        && Files.isExecutable(Path.of("/usr/bin/clang-19"));
  }

  private static Path folderOf(String script) {
    return Programs.installedBy(script)
        .orElseThrow(() -> new LabException("a cluster with Cilium needs more: run " + script));
  }

  /** Writes the agent's scripts and key to a node's disk. */
  void install(Machine machine, Credentials credentials, String apiServer) {
    var lib = machine.disk().resolve("lib/cilium");
    var pods = AddressPlan.podNetwork(machine.node().number());
    writeScripts(
        lib.resolve("bin"),
        List.of("own-cgroup", "confine", "boot", AGENT, "cilium-cni", "clang"),
        Map.of(
            "CILIUM", programs.toString(),
            "NODE", machine.node().name(),
            "PODS4", pods.ipv4(),
            "PODS6", pods.ipv6()));
    Templates.write(
        lib.resolve("kubeconfig"), credentials.kubeconfig(ACCOUNT + "cilium", apiServer));
    machine.addProgram(AGENT, List.of());
  }

  /** Installs the chart once the API server runs, which lets the operator and the agents start. */
  synchronized void start(Credentials credentials, String apiServer) {
    writeScripts(folder, List.of("confine", OPERATOR), Map.of("CILIUM", programs.toString()));
    Templates.write(
        folder.resolve("kubeconfig"), credentials.kubeconfig(ACCOUNT + OPERATOR, apiServer));
    applyChart(values);
    operator.start();
  }

  /**
   * Changes values of the chart, as {@code helm upgrade --reuse-values} does. It then restarts the
   * operator and all agents at once, and waits for them. A stopped agent stays stopped.
   *
   * @param settings as Helm's --set takes them, such as {@code l2announcements.enabled=true}
   */
  public synchronized void set(String... settings) {
    var changed = new ArrayList<>(values);
    changed.addAll(List.of(settings));
    applyChart(changed);
    values.addAll(List.of(settings));
    // SIGTERM lets the operator give up its Lease, for which the next one would wait 15 s.
    var operators = operator.process().stream().flatMap(ProcessHandle::children).toList();
    operators.forEach(ProcessHandle::destroy);
    var running = machines.stream().filter(machine -> machine.shouldRun(AGENT)).toList();
    var old = new ArrayList<>(operators);
    running.forEach(machine -> machine.processesOf(AGENT).forEach(old::add));
    running.forEach(machine -> machine.restart(AGENT));
    Lab.poll(
        "Cilium's operator to restart",
        START_LIMIT,
        () ->
            Optional.of(host)
                .filter(where -> old.stream().noneMatch(ProcessHandle::isAlive))
                .filter(where -> answers(where, 9234)));
    running.forEach(machine -> awaitHealthy(machine.node()));
  }

  /** Whether a node's agent passes the readiness probe that the chart gives it. */
  public boolean isHealthy(Node node) {
    return node.host().powered() && answers(node.host(), 9879);
  }

  /**
   * Waits until a node's agent {@linkplain #isHealthy is healthy} and has attached its programs. An
   * agent reports that it is healthy before it has compiled them.
   */
  public void awaitHealthy(Node node) {
    Lab.poll(
        "Cilium's agent on " + node,
        START_LIMIT,
        () -> Optional.of(node).filter(this::isHealthy).filter(this::endpointsAreReady));
  }

  /** One of the agent's endpoints is the node itself, with its network interfaces. */
  private boolean endpointsAreReady(Node node) {
    var socket = machines.get(node.number() - 1).root().map(root -> root + AGENT_SOCKET);
    return socket
        .map(
            path ->
                node.namespace()
                    .run(
                        "curl",
                        "-sfm5",
                        "--noproxy",
                        "*",
                        "--unix-socket",
                        path,
                        "http://localhost/v1/endpoint"))
        .filter(ProgramResult::succeeded)
        .map(answer -> states(answer.output()))
        .filter(Set.of("ready")::equals)
        .isPresent();
  }

  private static Set<String> states(String endpoints) {
    var states = new HashSet<String>();
    parse(endpoints).forEach(endpoint -> states.add(endpoint.at("/status/state").asText()));
    return states;
  }

  private static JsonNode parse(String json) {
    try {
      return Json.MAPPER.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean answers(Host where, int port) {
    var url = "http://127.0.0.1:" + port + "/healthz";
    return where
        .namespace()
        .run("curl", "-sfm5", "--noproxy", "*", "-H", "brief: true", url)
        .succeeded();
  }

  private void applyChart(List<String> settings) {
    var objects =
        Pattern.compile("(?m)^---$")
            .splitAsStream(render(settings))
            .filter(object -> !WORKLOAD.matcher(object).find())
            .collect(Collectors.joining("---"));
    kubectl.run(objects, "apply", "-f", "-").orThrow("applying Cilium's chart");
    var config =
        kubectl
            .run("", "-n", "kube-system", "get", "configmap/cilium-config", "-o=jsonpath={.data}")
            .orThrow("reading cilium-config");
    writeConfig(folder, config);
    machines.forEach(machine -> writeConfig(machine.disk().resolve("lib/cilium"), config));
  }

  private String render(List<String> settings) {
    var shared = folder.resolve("values.yaml");
    Templates.write("cilium/values.yaml", shared, Map.of());
    var rendered = folder.resolve("chart.yaml");
    var command = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" >\"$0\"", rendered.toString()));
    command.addAll(List.of(helm.toString(), "template", "cilium", programs + "/chart"));
    command.addAll(List.of("--kubeconfig=/dev/null", "-n", "kube-system", "-f", shared.toString()));
    settings.forEach(setting -> command.add("--set=" + setting));
    host.namespace().run(command.toArray(String[]::new)).orThrow("rendering Cilium's chart");
    try {
      return Files.readString(rendered);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes a file for each key, as in a ConfigMap's volume. The folder appears when complete. */
  private static void writeConfig(Path parent, String json) {
    try {
      var draft = Files.createTempDirectory(parent, "config");
      for (var key : parse(json).properties()) {
        Files.writeString(draft.resolve(key.getKey()), key.getValue().asText());
      }
      LabDirectory.deleteTree(parent.resolve("config"));
      Files.move(draft, parent.resolve("config"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void writeScripts(Path target, List<String> names, Map<String, String> fields) {
    for (var name : names) {
      var script = target.resolve(name);
      Templates.write("cilium/" + name, script, fields);
      if (!script.toFile().setExecutable(true)) {
        throw new LabException("cannot make " + script + " executable");
      }
    }
  }
}
