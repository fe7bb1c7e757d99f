package io.herald.cluster.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.herald.cluster.conformance.UpstreamProgram.Outcome;
import io.herald.lab.Opened;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Kubernetes' own load balancer tests, with and without spreading. Each installation has a cluster
 * of its own, and both run at the same time.
 *
 * <p>The system property {@code herald.focus} selects tests by a regular expression, such as {@code
 * ^spread:.*UDP}.
 */
@Tag("cluster")
class KubernetesTestsIT {
  private static final Pattern FOCUS = Pattern.compile(System.getProperty("herald.focus", ""));

  private final Map<Installation, Testbed> testbeds = new EnumMap<>(Installation.class);
  private final Opened opened = new Opened();

  @TestFactory
  List<DynamicTest> loadBalancerTests() throws IOException, InterruptedException {
    var program = UpstreamProgram.installed();
    var longFirst =
        Choice.from(program.list()).stream()
            .sorted(Comparator.comparing(Spec::isLong).reversed())
            .toList();
    var tests = new ArrayList<DynamicTest>();
    for (var installation : Installation.values()) {
      for (var spec : longFirst) {
        var name = installation + ": " + spec.name();
        if (!FOCUS.matcher(name).find()) {
          continue;
        }
        var reason = Choice.reasonToSkip(spec, installation);
        if (reason.isPresent()) {
          // Maven's reports number dynamic tests instead of naming them.
          tests.add(dynamicTest(name, () -> abort(name + ": " + reason.get())));
        } else {
          var outcome = testbed(installation, program).submit(spec);
          tests.add(dynamicTest(name, () -> assertPasses(name, outcome)));
        }
      }
    }
    assertThat(testbeds).as("clusters with a test to run for the focus \"%s\"", FOCUS).isNotEmpty();
    return tests;
  }

  @AfterEach
  void stopClusters() {
    opened.close();
  }

  private Testbed testbed(Installation installation, UpstreamProgram program) {
    if (!testbeds.containsKey(installation)) {
      var testbed = new Testbed(installation, program);
      opened.add(testbed::stop);
      testbeds.put(installation, testbed);
    }
    return testbeds.get(installation);
  }

  private static void assertPasses(String name, Future<Outcome> running) throws Exception {
    var outcome = running.get();
    assertThat(outcome.passed())
        .withFailMessage("%s%n%s%nThe full log is %s", name, outcome.verdict(), outcome.log())
        .isTrue();
  }
}
