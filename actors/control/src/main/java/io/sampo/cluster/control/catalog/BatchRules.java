package io.sampo.cluster.control.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Decides a batch of commands, each on the state that the earlier ones leave. */
final class BatchRules {
  private BatchRules() {}

  static CatalogCommandDecision decide(
      CatalogState state,
      CatalogCommand.Batch batch,
      BiFunction<CatalogState, CatalogCommand, CatalogCommandDecision> decideOne) {
    // ReshardingReplicaStateRules aligns the replicas of only one collection per change.
    return inOrder(
        state,
        batch.commands(),
        (now, command) ->
            now.collection(command.collection()).map(CollectionEntry::resharding).isPresent()
                ? TransferRules.reject("A collection in the batch is being resharded")
                : decideOne.apply(now, command));
  }

  /** Returns the events of all commands, or the first rejection. */
  static <C> CatalogCommandDecision inOrder(
      CatalogState state,
      List<C> commands,
      BiFunction<CatalogState, C, CatalogCommandDecision> decideOne) {
    var events = new ArrayList<CatalogEvent>();
    var now = state;
    for (var command : commands) {
      var decision = decideOne.apply(now, command);
      if (decision.rejection().isPresent()) {
        return CatalogCommandDecision.reject(decision.rejection().get());
      }
      events.addAll(decision.events());
      now = now.after(decision.events());
    }
    return new CatalogCommandDecision(events, true, Optional.empty());
  }
}
