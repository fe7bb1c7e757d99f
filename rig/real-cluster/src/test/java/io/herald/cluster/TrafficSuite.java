package io.herald.cluster;

import io.herald.cluster.trouble.TroubleIT;
import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/**
 * The tests of what the clients of Services observe. The classes run in this order, on three nodes.
 */
@Suite
@SelectClasses({
  UpgradeIT.class,
  ServicesIT.class,
  RightsIT.class,
  FailuresIT.class,
  TroubleIT.class,
  RecoveryIT.class,
  MovesIT.class,
  SilentPodAssumptionsIT.class,
  SilentPodsIT.class,
  UnprobedServicesIT.class,
  AddressMemoryIT.class,
  TenantsIT.class,
  SilentServiceIT.class,
  NetworkCardsIT.class,
  OnePodIT.class,
  EndedPodsIT.class,
  ApplicationUpdatesIT.class,
  KubeProxyModelIT.class,
  SessionsIT.class,
  InterruptionsIT.class,
  DefaultInstallationsIT.class,
  MistakesIT.class,
  AdviceIT.class,
  LivePageIT.class,
  BadUpdateIT.class,
  OverlayIT.class,
  GatewayIT.class,
  // This class removes Herald.
  SpreadIT.class
})
class TrafficSuite {}
