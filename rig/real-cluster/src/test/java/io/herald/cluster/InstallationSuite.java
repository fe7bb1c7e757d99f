package io.herald.cluster;

import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/**
 * The tests of installing, using and removing Herald. The classes run in this order, on two nodes.
 */
@Suite
@SelectClasses({
  SecurityIT.class,
  ManifestsIT.class,
  ToolsIT.class,
  OperatorIT.class,
  ApiWritesIT.class,
  RightsIT.class,
  MarkingPermissionIT.class,
  ManualIT.class,
  RoutedServicesIT.class,
  FrrPodsIT.class,
  UpgradePageIT.class,
  LoginIT.class,
  InstallerIT.class,
  UpdateWithANodeOffIT.class,
  UninstallIT.class,
  NetworkPoolsIT.class,
  ChartIT.class,
  MigrationIT.class
})
class InstallationSuite {}
