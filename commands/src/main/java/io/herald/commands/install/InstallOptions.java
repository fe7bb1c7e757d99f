package io.herald.commands.install;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that say what to install. An option that is not given keeps its installed value. */
final class InstallOptions {

  private static final String DNS_LABEL = "[a-z]([a-z0-9-]{0,61}[a-z0-9])?";

  @Parameters(
      paramLabel = "RANGE",
      description =
          "Addresses for Services, such as 192.168.1.210-192.168.1.220 or 10.0.5.0/24. They become the pool 'default'.")
  List<String> ranges = new ArrayList<>();

  @Option(
      names = "--dhcp",
      description =
          "Instead of a range, lease an address for each Service from the network's DHCP server.")
  boolean dhcp;

  @Option(
      names = "--image",
      paramLabel = "NAME",
      description =
          "Image of this version, such as registry.example/team/herald:1.2.3. FRR's is herald-frr beside it, with its own tag. Default: the release's image.")
  @Nullable String image;

  @Option(
      names = "--bgp",
      negatable = true,
      description =
          "Run FRR beside each speaker, and announce a new pool over BGP instead of ARP and NDP.")
  @Nullable Boolean bgp;

  @Option(
      names = "--node-rules",
      negatable = true,
      description =
          "Keep TCP connections when an address moves, which needs NET_ADMIN. A new installation has the node rules if the cluster allows that capability.")
  @Nullable Boolean nodeRules;

  @Option(
      names = "--spread",
      negatable = true,
      description =
          "Let Services ask for spreading, and for virtual MAC addresses in the pools that you allow. It includes the node rules, which --no-spread keeps.")
  @Nullable Boolean spread;

  @Option(
      names = "--tolerate",
      paramLabel = "KEY",
      description = "Let the speakers run on nodes with a taint that has this key. Repeatable.")
  List<String> taints = new ArrayList<>();

  @Option(
      names = "--pull-secret",
      paramLabel = "NAME",
      description = "Pull the images with this Secret, which must be in Herald's namespace.")
  @Nullable String pullSecret;

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "Namespace of a new installation. Default: herald-system.")
  @Nullable String namespace;

  @Option(
      names = "--from",
      paramLabel = "DIRECTORY",
      description =
          "Use the manifests and the loaded image of this clone, for example to go back to an earlier version.")
  @Nullable Path clone;

  @Option(names = "--check", description = "Only check the cluster, and change nothing.")
  boolean check;

  @Option(
      names = "--export",
      description =
          "Print the objects as YAML instead of applying them. It runs no checks, and needs no cluster.")
  boolean export;

  @Option(names = "--force", description = "Install even if the checks find problems.")
  boolean force;

  /** The architectures of a clone's last build, which {@code bin/install} passes on. */
  @Option(names = "--built-for", hidden = true)
  String builtFor = "";

  boolean wantsPool() {
    return dhcp || !ranges.isEmpty();
  }

  /** Throws an exception that names the first invalid option, if there is one. */
  void validate() throws InstallException {
    require(
        image,
        "[A-Za-z0-9][A-Za-z0-9._:/-]*:[A-Za-z0-9_][A-Za-z0-9._-]*",
        "--image needs a name with a tag, such as registry.example/team/herald:1.2.3");
    require(namespace, DNS_LABEL, "--namespace needs a name such as metallb-system");
    require(pullSecret, "[a-z0-9][a-z0-9.-]*", "--pull-secret needs the name of a Secret");
    for (String taint : taints) {
      require(
          taint,
          "[A-Za-z0-9][A-Za-z0-9./_-]*",
          "--tolerate needs the key of a taint, such as CriticalAddonsOnly");
    }
    refuseIf(dhcp && !ranges.isEmpty(), "--dhcp needs no range; give only one of them");
    refuseIf(
        Boolean.TRUE.equals(spread) && Boolean.FALSE.equals(nodeRules),
        "--spread needs the node rules; leave out --no-node-rules");
    refuseIf(check && export, "--export runs no checks; give only one of --check and --export");
  }

  private static void require(@Nullable String value, String pattern, String message)
      throws InstallException {
    refuseIf(value != null && !value.matches(pattern), message + ", not \"" + value + "\"");
  }

  private static void refuseIf(boolean invalid, String message) throws InstallException {
    if (invalid) {
      throw new InstallException(InstallException.BAD_ARGUMENT, message);
    }
  }
}
