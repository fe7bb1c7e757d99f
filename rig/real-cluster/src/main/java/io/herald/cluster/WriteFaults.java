package io.herald.cluster;

import io.herald.lab.Kubectl;
import io.herald.lab.Lab;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import io.herald.lab.network.ProgramResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Slow and refused writes to the API server, caused by admission webhooks. Reads and watches are
 * not affected. Each method returns when its change has taken effect. Thread-safe.
 */
public final class WriteFaults implements AutoCloseable {
  /** The name of the webhook, which the API server's refusals contain. */
  public static final String REFUSING_WEBHOOK = "refused-writes.herald.test";

  /** The API server waits at most 30 s for a webhook. */
  private static final Duration LONGEST_DELAY = Duration.ofSeconds(29);

  /** The API server may still be starting. */
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(3);

  private final Host host;
  private final Kubectl kubectl;
  private @Nullable DelayingWebhook webhook;
  private boolean slow;
  private boolean refused;

  /**
   * @param host where the delaying webhook runs
   */
  WriteFaults(Host host, Kubectl kubectl) {
    this.host = host;
    this.kubectl = kubectl;
  }

  /** Delays every write, as a slow disk under etcd does. A later call changes the delay. */
  public synchronized void delay(Duration length) {
    if (length.isNegative() || length.isZero() || length.compareTo(LONGEST_DELAY) > 0) {
      throw new LabException(
          "the delay must be more than 0 s and at most " + LONGEST_DELAY.toSeconds() + " s");
    }
    if (webhook == null) {
      webhook = DelayingWebhook.start(host);
    }
    if (!slow) {
      slow = true;
      var authority = webhook.authorityPem().getBytes(StandardCharsets.US_ASCII);
      register(
          "slow-writes.yaml",
          Map.of("URL", webhook.url(), "AUTHORITY", Base64.getEncoder().encodeToString(authority)));
      // This namespace is exempt from refusals.
      awaitDryRun("kube-system", said -> said.contains(DelayingWebhook.DRY_RUN_WARNING));
    }
    webhook.delay(length);
  }

  /** Ends {@link #delay}. */
  public synchronized void endDelay() {
    if (slow && webhook != null) {
      webhook.delay(Duration.ZERO);
      unregister("slow-writes");
      slow = false;
    }
  }

  /**
   * Refuses to create or update objects outside Kubernetes' own namespaces, as a fail-closed policy
   * webhook does while its pods are down. Subresources such as a status can still be written.
   */
  public synchronized void refuse() {
    refused = true;
    register("refused-writes.yaml", Map.of("NAME", REFUSING_WEBHOOK));
    awaitDryRun("default", said -> said.contains(REFUSING_WEBHOOK));
  }

  /** Ends {@link #refuse}. */
  public synchronized void endRefusal() {
    if (refused) {
      unregister("refused-writes");
      awaitDryRun("default", said -> said.contains("created"));
      refused = false;
    }
  }

  /** Ends both faults. */
  public synchronized void repair() {
    endDelay();
    endRefusal();
  }

  private void register(String template, Map<String, String> values) {
    var yaml = Templates.read(template, values);
    repeat("applying " + template, () -> kubectl.run(yaml, "apply", "-f", "-"));
  }

  private void unregister(String name) {
    repeat(
        "deleting the webhook " + name,
        () ->
            kubectl.run(
                "", "delete", "validatingwebhookconfiguration", name, "--ignore-not-found"));
  }

  private static void repeat(String what, Supplier<ProgramResult> command) {
    Lab.poll(what, WAIT_TIMEOUT, () -> Optional.of(command.get()).filter(ProgramResult::succeeded));
  }

  /** The API server learns of a webhook through a watch, a moment after it has stored it. */
  private void awaitDryRun(String namespace, Predicate<String> expected) {
    var command = ("-n " + namespace + " create configmap trial --dry-run=server").split(" ");
    Lab.poll(
        "the change of the admission webhooks to be in force",
        WAIT_TIMEOUT,
        () -> Optional.of(kubectl.run("", command).output()).filter(expected));
  }

  @Override
  public synchronized void close() throws IOException {
    if (webhook != null) {
      webhook.close();
    }
  }
}
