package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides the same {@link Cluster} to every test class. It starts the cluster for the first class,
 * stops it after the last, saves the logs of failed tests, and checks Herald's API requests against
 * its roles.
 */
final class SharedLab
    implements ParameterResolver, BeforeEachCallback, AfterTestExecutionCallback, AfterAllCallback {
  private static final int NODES = 3;

  private static @Nullable Cluster cluster;

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Cluster.class;
  }

  @Override
  public Cluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return cluster();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    cluster().fresh();
  }

  @Override
  public void afterTestExecution(ExtensionContext context) throws Exception {
    if (context.getExecutionException().isPresent()) {
      var name = context.getRequiredTestClass().getSimpleName() + "." + context.getDisplayName();
      cluster().keepLogs(name.replaceAll("[^\\w.]", "_"));
    }
  }

  /**
   * Resets the cluster, and checks that Herald's roles allow every API request of the speakers.
   * While the reset deletes a test's invalid resources, the speakers log errors about the remaining
   * ones. Those errors would fail a later class, which does not expect them.
   */
  @Override
  public void afterAll(ExtensionContext context) {
    cluster().fresh();
    var grants = Grant.ofManifests();
    assertThat(Grant.calls(cluster().lab()))
        .as("called, but not granted")
        .allMatch(call -> grants.stream().anyMatch(grant -> grant.allows(call)));
  }

  /**
   * Returns the cluster of this process. When several processes run tests, JUnit treats each class
   * as a separate run, and clears its store after the class.
   */
  private static synchronized Cluster cluster() {
    if (cluster == null) {
      var started = Cluster.start(NODES);
      Runtime.getRuntime().addShutdownHook(new Thread(started::close, "close-lab"));
      cluster = started;
    }
    return cluster;
  }
}
