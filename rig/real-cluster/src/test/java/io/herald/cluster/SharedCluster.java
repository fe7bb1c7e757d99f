package io.herald.cluster;

import io.herald.lab.Checkout;
import io.herald.model.testing.Prerequisites;
import java.nio.file.Files;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides the same cluster to every test class of a suite. It starts the cluster for the first
 * class, stops it after the last, and saves the logs of failed tests.
 */
final class SharedCluster
    implements ExecutionCondition,
        ParameterResolver,
        BeforeEachCallback,
        AfterTestExecutionCallback {

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    var obstacle = obstacle();
    return Prerequisites.condition(obstacle.isEmpty(), obstacle.orElse(""));
  }

  static void requirePrerequisites() {
    obstacle().ifPresent(advice -> Prerequisites.require(false, advice));
  }

  /** Returns the reason why no cluster can start on this machine. */
  static Optional<String> obstacle() {
    if (!"root".equals(System.getProperty("user.name"))) {
      return Optional.of("a cluster needs root");
    }
    if (Programs.installed().isEmpty()) {
      return Optional.of("run rig/real-cluster/programs/install first");
    }
    return Files.exists(TestCluster.IMAGE) && Files.exists(Checkout.file(TestCluster.BASE))
        ? Optional.empty()
        : Optional.of("build the image with -Pimage or bin/image");
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestCluster.class;
  }

  @Override
  public TestCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return cluster(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    var wanted = wanted(context);

    cluster(context).clean();
    if (wanted.installed()) {
      cluster(context).installAnew();
    }
  }

  @Override
  public void afterTestExecution(ExtensionContext context) throws Exception {
    if (context.getExecutionException().isPresent()) {
      var name = context.getRequiredTestClass().getSimpleName() + "." + context.getDisplayName();
      var folder = Checkout.file("rig/real-cluster/target/logs");
      cluster(context).cluster().keepLogs(folder.resolve(name.replaceAll("[^\\w.]", "_")));
    }
  }

  private static OnCluster wanted(ExtensionContext context) {
    return context.getRequiredTestClass().getAnnotation(OnCluster.class);
  }

  private static TestCluster cluster(ExtensionContext context) {
    var store = context.getRoot().getStore(Namespace.create(SharedCluster.class));
    var running = store.get("cluster", TestCluster.class);
    if (running != null && running.cluster().nodes().size() < nodes(context)) {
      store.remove("cluster", TestCluster.class).close();
    }
    return store.getOrComputeIfAbsent(
        "cluster", key -> TestCluster.start(nodes(context)), TestCluster.class);
  }

  /** The system property gives a class more nodes than it needs. */
  private static int nodes(ExtensionContext context) {
    return Math.max(wanted(context).nodes(), Integer.getInteger("herald.nodes", 0));
  }
}
