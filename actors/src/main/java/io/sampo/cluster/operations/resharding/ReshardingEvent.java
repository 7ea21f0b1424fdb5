package io.sampo.cluster.operations.resharding;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.transfer.actor.TransferActor;

/**
 * Input of a {@link ReshardingDriver}. A {@code stageIndex} is the catalog index at which a stage
 * started; the driver ignores events of earlier stages.
 */
public sealed interface ReshardingEvent {
  /** The latest catalog entry of the collection, which may be unchanged. */
  record CatalogUpdated(CollectionEntry entry) implements ReshardingEvent {}

  /** The work of a stage failed. */
  record StageFailed(long stageIndex, Throwable cause) implements ReshardingEvent {}

  /** The work of a stage needs this transfer to be spawned as a child actor. */
  record TransferRequested(TransferActor transfer) implements ReshardingEvent {}

  /** The backoff before the next attempt of a stage has elapsed. */
  record RetryDue(long stageIndex) implements ReshardingEvent {}
}
