package io.herald.cluster;

import io.herald.cluster.trouble.TroubleIT;
import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/** What the clients of Services notice: these classes, in this order, on three nodes. */
@Suite
@SelectClasses({
  UpgradeIT.class,
  ServicesIT.class,
  RightsIT.class,
  FailuresIT.class,
  TroubleIT.class,
  RecoveryIT.class,
  OverlayIT.class,
  GatewayIT.class,
  // It removes Herald.
  SpreadIT.class
})
class TrafficSuite {}
