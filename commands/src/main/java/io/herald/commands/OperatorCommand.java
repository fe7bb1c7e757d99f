package io.herald.commands;

import io.herald.commands.operator.HeraldClient;
import io.herald.kubernetes.client.Kubeconfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base class of the commands that query a running Herald. */
abstract class OperatorCommand extends Subcommand {

  static final String NO_ANSWER =
      "2:invalid arguments, a missing permission, or the cluster or its speakers cannot be reached";

  @Mixin private KubeconfigOptions cluster = new KubeconfigOptions();

  @Option(
      names = "--herald-namespace",
      paramLabel = "NAME",
      description = "Namespace of Herald. Default: that of its speakers.")
  private @Nullable String heraldNamespace;

  private @Nullable ProgressLine progress;

  @Override
  final int run() throws IOException {
    try (ProgressLine begun = new ProgressLine(this)) {
      progress = begun;
      begun.update("asking the cluster");
      try (HeraldClient client =
          HeraldClient.open(kubeconfig(), Optional.ofNullable(heraldNamespace))) {
        return run(client, begun);
      }
    }
  }

  /** Runs the command and returns the exit status. */
  abstract int run(HeraldClient client, ProgressLine progress) throws IOException;

  /** Clears the progress line before the result is printed. */
  @Override
  PrintWriter out() {
    if (progress != null) {
      progress.close();
    }
    return super.out();
  }

  Kubeconfig kubeconfig() {
    return cluster.kubeconfig();
  }
}
