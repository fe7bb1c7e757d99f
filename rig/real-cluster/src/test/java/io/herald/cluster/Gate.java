package io.herald.cluster;

import org.junit.platform.suite.api.IncludeTags;
import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/**
 * The acceptance tests of {@code bin/test ci}. They share one cluster of three nodes, and this
 * order replaces its speakers as rarely as possible.
 */
@Suite
@IncludeTags("gate")
@SelectClasses({
  UpgradeIT.class,
  ServicesIT.class,
  ManifestsIT.class,
  SecurityIT.class,
  OperatorIT.class,
  RightsIT.class,
  MovesIT.class,
  SilentPodsIT.class,
  OnePodIT.class,
  EndedPodsIT.class,
  InterruptionsIT.class,
  RoutedServicesIT.class,
  InstallerIT.class,
  MigrationIT.class
})
class Gate {}
