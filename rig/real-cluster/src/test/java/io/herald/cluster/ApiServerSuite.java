package io.herald.cluster;

import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/**
 * The classes that start their own API servers. They use the time in which the others wait. The
 * suite has no timed tests, so it is empty when Maven runs only those.
 */
@Suite(failIfNoTests = false)
@SelectClasses({
  InstallIT.class,
  ChartDhcpIT.class,
  ChartLifecycleIT.class,
  OlderKubernetesIT.class,
  ApiServerAddressIT.class,
  ManualYamlIT.class,
  WalkThroughsIT.class,
  FluxIT.class,
  HelmMigrationIT.class,
  MetalLbChartIT.class,
  CiliumIT.class
})
class ApiServerSuite {}
