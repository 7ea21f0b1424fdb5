package io.sampo.cluster.raft;

import io.sampo.storage.keyvalue.KeyValueStore;
import java.util.Random;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The dependencies of a Raft group.
 *
 * @param disk opens the store; called on the Raft thread at startup and after each failure, once
 *     the previous store is closed
 * @param state creates the state machine each time the store is opened
 * @param thread the Raft thread; stopped with the group
 * @param random the source of election timeout jitter
 * @param tenureIds returns ids that no other run repeats, even from a copy of the store
 * @param metrics records events on the Raft thread
 */
public record RaftGroupDependencies(
    Supplier<KeyValueStore> disk,
    Function<KeyValueStore, RaftStateMachine> state,
    RaftTransport transport,
    RaftThread thread,
    Random random,
    LongSupplier tenureIds,
    RaftMetrics metrics) {}
