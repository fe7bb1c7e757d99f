package io.herald.cluster;

import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/** Installing, using and removing Herald: these classes, in this order, on two nodes. */
@Suite
@SelectClasses({
  SecurityIT.class,
  ManifestsIT.class,
  ToolsIT.class,
  OperatorIT.class,
  ApiWritesIT.class,
  RightsIT.class,
  ManualIT.class,
  RoutedServicesIT.class,
  UninstallIT.class,
  ChartIT.class,
  MigrationIT.class
})
class InstallationSuite {}
