package io.sampo.cluster.placement.resharding;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.transfer.actor.TransferActor;

/**
 * Input of a {@link ReshardingDriver}. A {@code stageIndex} is the catalog index at which a stage
 * started; the driver ignores events of earlier stages.
 */
public sealed interface ReshardingEvent {
  /**
   * Delivers the collection's current catalog entry. The entry may be the same as in the previous
   * event.
   */
  record CatalogUpdated(CollectionEntry entry) implements ReshardingEvent {}

  record StageFailed(long stageIndex, Throwable cause) implements ReshardingEvent {}

  /**
   * Asks the driver to start a transfer as a child actor, on behalf of the running resharding
   * stage.
   */
  record TransferRequested(TransferActor transfer) implements ReshardingEvent {}

  /** The backoff before the next attempt of a stage has elapsed. */
  record RetryDue(long stageIndex) implements ReshardingEvent {}
}
