package io.sampo.cluster.control.catalog;

import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Decides a standby's own commands, and keeps all others from changing what it follows. */
public final class StandbyRules {
  private StandbyRules() {}

  /** Returns the role of a collection that is read-only. */
  public static Optional<StandbyRole> role(CatalogState state, UUID collection) {
    return StandbyKey.LINK
        .get(state)
        .flatMap(link ->
            StandbyKey.role(collection).get(state).filter(role -> role.link().equals(link.id())));
  }

  /** Returns the term of the follower that may write to the collection, or 0 if there is none. */
  public static long writerTerm(CatalogState state, UUID collection) {
    return role(state, collection)
        .filter(role -> role.state() == StandbyRole.State.FOLLOWING)
        .flatMap(role -> StandbyKey.LINK.get(state).map(link -> term(link, role)))
        .orElse(0L);
  }

  /** Returns a positive number that changes with the link's term and with the role. */
  public static long term(StandbyLink link, StandbyRole role) {
    return (SipHash.of(link.term(), role.since()) >>> 1) | 1;
  }

  /** Returns the error for a client's change, if the collection is read-only. */
  public static Optional<Rejection> readOnly(CatalogState state, CollectionEntry entry) {
    return role(state, entry.uuid())
        .flatMap(_ -> StandbyKey.LINK.get(state))
        .map(link ->
            new Rejection.Locked(
                link.isSwitching()
                    ? "collection `%s` is read-only during a switchover with `%s`"
                        .formatted(entry.name(), link.remote())
                    : "collection `%s` is read-only, because this cluster is a standby of `%s`. Write to that cluster, or promote this one"
                        .formatted(entry.name(), link.remote())));
  }

  /**
   * Returns the time from which a collection must keep its tombstones and field stamps, or empty
   * unless it receives another collection's operations.
   */
  static OptionalLong retainedFrom(CatalogState state, CollectionEntry entry) {
    if (entry.runningRestore().isPresent()) {
      return OptionalLong.of(Long.MIN_VALUE);
    }
    return role(state, entry.uuid()).isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(
            StandbyKey.checkpoint(entry.uuid())
                .get(state)
                .map(Checkpoint::purgeBefore)
                .orElse(Long.MIN_VALUE));
  }

  /** Decides the commands in order, or rejects them all. */
  static void change(
      CatalogDraft draft,
      CatalogCommand.ChangeStandby change,
      BiConsumer<CatalogDraft, CatalogCommand> rule) {
    var state = draft.state();
    var following = change.following();
    if (!Objects.equals(change.link(), StandbyKey.LINK.get(state).orElse(null))
        || (following != null && writerTerm(state, following) != change.term())) {
      throw RejectedException.shardUnavailable(
          "the state of the standby has just changed; try again");
    }
    draft.addAll(
        change.commands(),
        (step, command) -> {
          if (!replacesRetention(step.state(), command)) {
            rule.accept(step, command);
          }
        });
  }

  /** A client may have set its own {@code sampo_changes} since the standby found none. */
  private static boolean replacesRetention(CatalogState state, CatalogCommand command) {
    return command instanceof CatalogCommand.UpdateCollection(var name, _)
        && state
            .resolve(name)
            .flatMap(entry -> entry.config().settings().changeRetention())
            .isPresent();
  }

  static void mirror(CatalogDraft draft, CatalogCommand.MirrorConfig mirror) {
    var entry = draft.collection(mirror.collection());
    var config = StandbyConfigs.mirrored(mirror.source(), entry.config());
    if (!config.equals(entry.config())) {
      draft.add(new CatalogEvent.CollectionReconfigured(draft.next(), entry.name(), config));
    }
  }

  /** Rejects a client's change of a read-only collection, and drops the keys of a deleted one. */
  static CatalogCommandDecision guard(
      CatalogState state, CatalogCommand command, CatalogCommandDecision decision) {
    if (StandbyKey.LINK.get(state).isPresent()
        && !(command instanceof CatalogCommand.ChangeStandby)) {
      var rejection =
          targets(state, command, decision)
              .flatMap(entry -> readOnly(state, entry).stream())
              .findFirst()
              .or(() -> createsBehindFence(state, decision));
      if (rejection.isPresent()) {
        return CatalogCommandDecision.reject(rejection.get());
      }
    }
    if (!(command instanceof CatalogCommand.DeleteCollection(var name, _)) || !decision.result()) {
      return decision;
    }
    var id = CatalogStateMachine.entry(state, name).uuid();
    var draft = new CatalogDraft(state, decision.events());
    for (var key :
        List.of(StandbyKey.role(id), StandbyKey.checkpoint(id), StandbyKey.switchover(id))) {
      if (state.keys().containsKey(key.name())) {
        draft.setKey(key.name(), null);
      }
    }
    return decision.with(draft.events());
  }

  /** Such a collection would take writes that never reach the new primary. */
  private static Optional<Rejection> createsBehindFence(
      CatalogState state, CatalogCommandDecision decision) {
    return StandbyKey.LINK
        .get(state)
        .filter(link ->
            link.fence() != null
                && decision.events().stream()
                    .anyMatch(event ->
                        (event instanceof CatalogEvent.CollectionCreated(_, var entry)
                                && link.covers(entry.name()))
                            || (event instanceof CatalogEvent.DeletionUndone undone
                                && link.covers(undone.collection()))))
        .map(link ->
            new Rejection.Locked(
                "no collection can be created during a switchover with `%s`"
                    .formatted(link.remote())));
  }

  /** Returns the collections in which the command changes what only their source may change. */
  private static Stream<CollectionEntry> targets(
      CatalogState state, CatalogCommand command, CatalogCommandDecision decision) {
    if (command instanceof CatalogCommand.ChangeAliases) {
      return decision.events().stream().flatMap(event -> aliased(state, event));
    }
    if (command instanceof CatalogCommand.DeleteCollection(var name, _)) {
      return Optional.ofNullable(state.collections().get(name)).stream()
          .filter(entry ->
              role(state, entry.uuid())
                  .map(StandbyRole::state)
                  .filter(
                      now -> now == StandbyRole.State.FOLLOWING || now == StandbyRole.State.FENCED)
                  .isPresent());
    }
    if (command instanceof CatalogCommand.UpdateCollection(var name, _)) {
      return state.resolve(name).stream()
          .filter(entry ->
              decision.events().stream()
                  .anyMatch(event ->
                      event instanceof CatalogEvent.CollectionReconfigured(_, _, var config)
                          && !StandbyConfigs.mirrored(entry.config(), config).equals(config)));
    }
    return named(command)
        .flatMap(state::resolve)
        .or(() -> identified(command).flatMap(state::collection))
        .stream();
  }

  private static Stream<CollectionEntry> aliased(CatalogState state, CatalogEvent event) {
    if (event instanceof CatalogEvent.AliasSet(_, var alias, var collection)) {
      return Stream.concat(state.resolve(alias).stream(), state.resolve(collection).stream());
    }
    return event instanceof CatalogEvent.AliasRemoved(_, var alias)
        ? state.resolve(alias).stream()
        : Stream.empty();
  }

  private static Optional<String> named(CatalogCommand command) {
    if (command instanceof CatalogCommand.CreateShardKey create) {
      return Optional.of(create.collection());
    }
    return command instanceof CatalogCommand.DropShardKey drop
        ? Optional.of(drop.collection())
        : command.schemaTarget();
  }

  /** A resharding raises stamps, which could then beat a later write of the source. */
  private static Optional<UUID> identified(CatalogCommand command) {
    if (command instanceof CatalogCommand.StartResharding start) {
      return Optional.of(start.collection());
    }
    if (command instanceof CatalogCommand.StartRestore start) {
      return Optional.of(start.collection());
    }
    if (command instanceof CatalogCommand.RestoreDeleted start) {
      return Optional.of(start.uuid());
    }
    return command instanceof CatalogCommand.CopyPoints copy
        ? Optional.of(copy.collection())
        : Optional.empty();
  }
}
