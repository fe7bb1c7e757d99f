package io.herald.cluster;

import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/**
 * The classes that start their own API servers. They use the time in which the others wait. None of
 * them is timed, so the suite is empty when Maven runs the timed tests.
 */
@Suite(failIfNoTests = false)
@SelectClasses({
  InstallIT.class,
  ChartDhcpIT.class,
  OlderKubernetesIT.class,
  ApiServerAddressIT.class,
  ManualYamlIT.class,
  WalkThroughsIT.class
})
class ApiServerSuite {}
