package io.herald.lab.image;

import io.herald.lab.Checkout;
import io.herald.lab.DaemonSetPods;
import io.herald.lab.Expectations;
import io.herald.lab.KeptLogs;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.apiserver.net.Credentials;
import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Tests the built image. Speakers run from it like the DaemonSet's containers, and a Service must
 * get an address that one of them announces.
 */
public final class ImageTrial {
  /** The image, in the form of {@code docker save}. */
  private static final Path ARCHIVE = Checkout.file("image/target/herald-image.tar");

  /** The directory in which the image was assembled. The next build removes it. */
  private static final Path BUILD =
      Checkout.file(Checkout.usesNative() ? "image/target/native" : "image/target/jvm");

  private static final Path ARCHIVED_CLASSES = Checkout.file("image/classes.lst");
  private static final Path LOGS = Checkout.file("rig/lab/target/image-logs");
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(60);

  /**
   * Creates the mounts of the DaemonSet's container in the image ($1), including the service
   * account ($2) and the Pod's in-memory volume ($3), makes the rest read-only, and runs a command.
   * {@code ip netns exec} has given the process its own mount namespace.
   */
  private static final String MOUNTED =
      """
      root=$1 account=$2 memory=$3
      shift 3
      secrets=$root/var/run/secrets/kubernetes.io/serviceaccount
      mkdir -p "$root/proc" "$root/sys" "$root/dev" "$root/tmp" "$root/run/herald" "$secrets"
      mount --bind "$root" "$root"
      mount -t proc proc "$root/proc"
      mount --rbind /sys "$root/sys"
      mount --rbind /dev "$root/dev"
      mount -t tmpfs -o noexec tmpfs "$root/tmp"
      mount --bind "$account" "$secrets"
      mount --bind "$memory" "$root/run/herald"
      mount -o remount,bind,ro "$root"
      exec "$@"
      """;

  private final Lab lab;
  private final UnpackedImage image;
  private final Path account;

  private ImageTrial(Lab lab) throws IOException, InterruptedException {
    this.lab = lab;
    image = UnpackedImage.of(ARCHIVE, BUILD.resolve("unpacked"));
    account = Files.createDirectory(lab.folder().resolve("account"));
  }

  /**
   * Tests the image.
   *
   * @return the address that the Service got
   * @throws LabException if the image is faulty; the message describes the problem
   */
  public static String run() throws IOException, InterruptedException {
    try (var lab =
        Lab.start(LabOptions.defaults().withControlPlaneOnMaster(true).withoutSpeakers())) {
      var trial = new ImageTrial(lab);
      if (!Checkout.usesNative()) {
        trial.checkModules();
      }
      try {
        trial.startSpeakers();
        return trial.serve();
      } catch (LabException e) {
        throw new LabException(e.getMessage() + "; what the speakers said is in " + LOGS, e);
      } finally {
        KeptLogs.copy(lab.folder(), LOGS);
      }
    }
  }

  private void checkModules() throws IOException {
    var release = Files.readString(image.root().resolve("opt/java/release"));
    var needed = Files.readAllLines(BUILD.resolve("needed-modules"));
    var missing = RuntimeCheck.missingModules(release, needed);
    if (!missing.isEmpty()) {
      throw new LabException(String.join("\n", missing));
    }
  }

  private void startSpeakers() throws IOException {
    Files.writeString(account.resolve("ca.crt"), lab.api().authorityPem());
    Files.writeString(account.resolve("token"), Credentials.TOKEN);
    Files.writeString(account.resolve("namespace"), "herald-system");
    var pods = new DaemonSetPods();
    pods.create(lab.api(), lab.nodes());
    for (var node : lab.nodes()) {
      var environment = pods.environment(node.host());
      environment.put("KUBERNETES_SERVICE_HOST", lab.nodes().get(0).host().addresses().ipv4());
      environment.put("KUBERNETES_SERVICE_PORT", "6443");
      node.daemon("speaker", command(node, environment), Map.of()).start();
    }
    var expect = new Expectations(lab, WAIT_TIMEOUT);
    expect.awaitMembers(lab.nodes().size());
    expect.awaitReady();
  }

  private List<String> command(Node node, Map<String, String> environment) {
    var command = new ArrayList<>(List.of("sh", "-euc", MOUNTED, "sh", image.root().toString()));
    command.add(account.toString());
    command.add(node.memory().toString());
    // The only capabilities are the one for raw sockets and the one that chroot needs.
    command.addAll(List.of("setpriv", "--no-new-privs"));
    command.addAll(List.of("--bounding-set=-all,+net_raw,+sys_chroot", "env", "-i"));
    environment.forEach((name, value) -> command.add(name + "=" + value));
    command.add("JAVA_TOOL_OPTIONS=-Xlog:class+load:file=/run/herald/classes");
    command.addAll(image.environment());
    command.addAll(List.of("/usr/bin/unshare", "--root=" + image.root()));
    command.add("--wd=" + image.workingDirectory());
    command.addAll(image.command());
    return command;
  }

  private String serve() throws IOException {
    for (var file : List.of("config.yaml", "nginx-deployment.yaml", "nginx-service.yaml")) {
      lab.kubectl("apply", "-f", Checkout.file("manifests/samples/article/" + file).toString())
          .orThrow(file);
    }
    var address = lab.awaitAddress("default", "nginx", WAIT_TIMEOUT);
    var announcer = lab.awaitAnnouncer(address, WAIT_TIMEOUT);
    if (!Checkout.usesNative()) {
      checkArchive(announcer);
    }
    return address;
  }

  private static void checkArchive(Node announcer) throws IOException {
    var others =
        RuntimeCheck.notFromArchive(
            Files.readAllLines(ARCHIVED_CLASSES),
            Files.readAllLines(announcer.memory().resolve("classes")));
    if (!others.isEmpty()) {
      throw new LabException("these classes did not come from the image's archive: " + others);
    }
  }
}
