package io.sampo.cluster.control.catalog;

import java.util.ArrayList;
import java.util.Optional;
import java.util.function.BiFunction;

/** Decides a batch of commands, each on the state that the earlier ones leave. */
final class BatchRules {
  private BatchRules() {}

  /** Returns the events of all commands, or the first rejection. */
  static CatalogCommandDecision decide(
      CatalogState state,
      CatalogCommand.Batch batch,
      BiFunction<CatalogState, CatalogCommand, CatalogCommandDecision> decideOne) {
    var events = new ArrayList<CatalogEvent>();
    var now = state;
    for (var command : batch.commands()) {
      // ReshardingReplicaStateRules aligns the replicas of only one collection per change.
      if (now.collection(command.collection()).map(CollectionEntry::resharding).isPresent()) {
        return TransferRules.reject("A collection in the batch is being resharded");
      }
      var decision = decideOne.apply(now, command);
      if (decision.rejection().isPresent()) {
        return CatalogCommandDecision.reject(decision.rejection().get());
      }
      for (var event : decision.events()) {
        events.add(event);
        now = CatalogStateMachine.evolve(now, event);
      }
    }
    return new CatalogCommandDecision(events, true, Optional.empty());
  }
}
