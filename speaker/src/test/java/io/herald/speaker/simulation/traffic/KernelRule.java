package io.herald.speaker.simulation.traffic;

import java.util.List;

/**
 * What the model of the kernel assumes, each with the tests that check it against the real kernel
 * or the real kube-proxy.
 *
 * <p>One assumption has no such test, because the test kernels lack SCTP: an association ends if
 * its packets reach a node that has no entry for it.
 */
enum KernelRule {
  // ConnectionTable
  ENTRY_KEEPS_THE_POD_THAT_ITS_FIRST_PACKET_GOT(
      "KernelModelIT#detour_takesOnlyNewConnections_andASelectiveOneDropsTheFirstSyn"),
  ENTRY_SHOWS_WHETHER_ITS_CONNECTION_WORKS(
      "KernelModelIT#entry_showsWhetherItsConnectionWorks_idles_waitsOrStalls"),
  ENTRY_EXPIRES("KernelModelIT#entries_haveTheDefaultTimeouts"),
  REFUSAL_DELETES_AN_UNANSWERED_ENTRY(
      "KernelModelIT#refusedSynOrBareAck_leavesNoEntry_andAnUnansweredOneDoes"),
  REBOOT_ENDS_ALL_CONNECTIONS("OnePodIT#withoutRules_podsNodeReboots_everyConnectionIsReset"),

  // Kernel
  KERNEL_ACCEPTS_FOR_A_PROCESS_THAT_HANGS(
      "KernelModelIT#refusedSynOrBareAck_leavesNoEntry_andAnUnansweredOneDoes"),
  WITHOUT_FORWARDING_ONLY_OWN_CONNECTIONS_WORK(
      "KernelModelIT#nodeThatDoesNotForward_recordsArrivals_createsNoEntry_andConnectsItself"),
  NEW_ENTRY_WITH_MASQUERADING_HAS_ANOTHER_SOURCE(
      "KubeProxyModelIT#connectionWithoutAnEntry_isResetIfItIsMasqueraded_andOtherwiseContinues"),
  UNKNOWN_TCP_PACKET_IS_RESET(
      "KernelModelIT#hold_dropsOnlyThePacketsOfUnknownConnections_whichAreOtherwiseReset",
      "MovesIT#timeoutOfZero_aMoveResetsTheConnections"),

  // KubeProxy
  NEW_CONNECTIONS_FOLLOW_THE_POLICY(
      "KubeProxyModelIT#newConnections_followThePolicy_andUseTerminatingPodsOnlyWithoutReadyOnes"),
  TERMINATING_PODS_ARE_THE_LAST_RESORT(
      "KubeProxyModelIT#newConnections_followThePolicy_andUseTerminatingPodsOnlyWithoutReadyOnes"),
  AFFINITY_ENDS_WHEN_THE_POD_IS_UNREADY(
      "KubeProxyModelIT#affinity_keepsAPod_untilThatStopsBeingReady"),
  UDP_ENTRIES_OF_PODS_THAT_DO_NOT_SERVE_ARE_DELETED(
      "KubeProxyModelIT#udpFlow_losesItsEntryOnlyWhenAnotherPodServesAndItsOwnDoesNot_andTcpKeepsIt"),
  STOPPED_PROXY_KEEPS_ITS_RULES("KubeProxyModelIT#stoppedProxy_keepsItsRules_untilItStartsAgain"),

  // RingRules
  SEARCH_FINDS_THE_NODE_WITH_THE_ENTRY(
      "MovesIT#repeatedMoves_aRollout_andATakeoverWithoutTheApiServer_breakNoConnection"),
  SEARCH_GOES_AROUND_ONCE("MovesIT#strayPackets_goAroundOnce_andAFloodIsNotMultiplied"),
  MEMBER_WITHOUT_RULES_RESETS_NOTHING(
      "MovesIT#nodeInTheMiddleOfTheRing_losesItsRules_noConnectionBreaks"),
  RING_OUTLIVES_THE_SPEAKER(
      "MovesIT#repeatedMoves_aRollout_andATakeoverWithoutTheApiServer_breakNoConnection"),
  PROBES_RETURN_ONLY_IF_PACKETS_PASS(
      "MovesIT#switchDropsPassedPackets_connectionsAreResetInsteadOfHanging"),

  // SimulatedPodKernel
  DETOUR_TAKES_NEW_CONNECTIONS(
      "KernelModelIT#detour_takesOnlyNewConnections_andASelectiveOneDropsTheFirstSyn",
      "SilentPodsIT#withAffinity_clientsOfAnsweringPodsKeepThem_andOpenConnectionsSurviveAShortFault"),
  DETOUR_ENDS_WITH_ITS_LEASE("KernelModelIT#detour_endsWithItsLease"),
  HOLD_DROPS_UNKNOWN_PACKETS(
      "KernelModelIT#hold_dropsOnlyThePacketsOfUnknownConnections_whichAreOtherwiseReset"),
  SYNS_ARE_SAMPLED("KernelModelIT#sampling_recordsOneSynOfABurst_forAFewSeconds");

  /** The tests, each as the simple name of its class and its method. */
  final List<String> tests;

  KernelRule(String... tests) {
    this.tests = List.of(tests);
  }
}
