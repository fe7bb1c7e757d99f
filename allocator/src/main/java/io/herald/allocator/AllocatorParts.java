package io.herald.allocator;

import io.herald.allocator.explain.LastDecision;
import io.herald.allocator.observation.Quarantine;
import io.herald.dynamicpools.tracking.PoolTracker;
import io.herald.model.api.KubernetesApi;
import io.herald.placement.incremental.PassCheck;

/**
 * The collaborators that {@link AllocatorCore} creates, and shares with the classes that it drives.
 */
record AllocatorParts(
    AllocatorSettings settings,
    KubernetesApi api,
    AllocatorPorts ports,
    SnapshotWatch watch,
    AllocatorInputs inputs,
    Quarantine quarantine,
    PoolTracker dynamicPools,
    PassSchedule schedule,
    PassCheck check,
    ServiceReconciler reconciler,
    AddressBookKeeper addressBook,
    AllocatorReporter reporter,
    LastDecision lastDecision) {}
