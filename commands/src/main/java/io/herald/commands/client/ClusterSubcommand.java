package io.herald.commands.client;

import io.herald.commands.access.ClusterAccess;
import io.herald.commands.cli.KubeconfigOptions;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import io.herald.kubernetes.client.Kubeconfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base class of the commands that query a running Herald. */
public abstract class ClusterSubcommand extends Subcommand {

  public static final String NO_ANSWER =
      "2:invalid arguments, a missing permission, or the cluster or its speakers cannot be reached";

  @Mixin private KubeconfigOptions cluster = new KubeconfigOptions();

  @Option(
      names = "--herald-namespace",
      paramLabel = "NAME",
      description = "Namespace of Herald. Default: the one in which its speakers are found.")
  private @Nullable String heraldNamespace;

  private @Nullable ProgressLine progress;

  @Override
  protected final int run() throws IOException {
    // Log in before the progress line starts, because it would erase a login program's prompt.
    ClusterAccess access = ClusterAccess.open(kubeconfig());
    try (ProgressLine begun = new ProgressLine(this)) {
      progress = begun;
      begun.update("asking the cluster");
      try (HeraldClient client =
          HeraldClient.open(kubeconfig(), access, Optional.ofNullable(heraldNamespace))) {
        return run(client, begun);
      }
    }
  }

  protected abstract int run(HeraldClient client, ProgressLine progress) throws IOException;

  /** Returns standard output, after erasing the progress line so that the two do not mix. */
  @Override
  public PrintWriter out() {
    if (progress != null) {
      progress.close();
    }
    return super.out();
  }

  public Kubeconfig kubeconfig() {
    return cluster.kubeconfig();
  }
}
