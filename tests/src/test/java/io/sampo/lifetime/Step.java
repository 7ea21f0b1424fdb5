package io.sampo.lifetime;

import io.sampo.harness.Dice;
import java.util.function.BiConsumer;

/**
 * The things that can happen in a life. A step draws its requests from its dice and from the model
 * as it is then, and does nothing if it does not apply, so any list of steps is a valid life. It
 * changes the model as the manual says; the runner then compares the collection with it.
 */
@SuppressWarnings("ImmutableEnumChecker") // the actions have no state
enum Step {
  UPSERT(1_500, Route.UPSERT),
  DELETE(300, Route.DELETE),
  UPDATE_VECTORS(700, Route.UPDATE_VECTORS),
  DELETE_VECTORS(300, Route.DELETE_VECTORS),
  SET_PAYLOAD(500, Route.SET_PAYLOAD),
  OVERWRITE_PAYLOAD(200, Route.OVERWRITE_PAYLOAD),
  DELETE_PAYLOAD(200, Route.DELETE_PAYLOAD),
  CLEAR_PAYLOAD(100, Route.CLEAR_PAYLOAD),
  BATCH(400, Route.BATCH),
  RETRY(400, Scope.POINTS, (life, dice) -> life.writer.retry(dice)),
  RETRY_AT_SIZE_LIMIT(30, Scope.ALL, (life, dice) -> life.writer.retryAtSizeLimit(dice)),
  QUERY(500, Scope.NOTHING, Probes::some),
  TOKENS(100, Scope.POINTS, AccessSteps::useTokens),
  ALIAS(100, Scope.POINTS, AccessSteps::changeAlias),
  IDLE(50, Scope.NOTHING, IdleSteps::idle),
  EXPIRE_WHILE_IDLE(10, Scope.ALL, IdleSteps::expireWhileIdle),
  EXPIRE_MANY_IDLE_SHARDS(0, Scope.NOTHING, IdleSteps::expireManyIdleShards),

  SETTINGS(600, Scope.DEFINITION, DefinitionSteps::changeSettings),
  SPARSE_SETTINGS(150, Scope.DEFINITION, DefinitionSteps::changeSparseSettings),
  OWN_SETTINGS(120, Scope.DEFINITION, DefinitionSteps::changeOwnSettings),
  EXPIRY(120, Scope.ALL, DefinitionSteps::changeExpiry),
  ADD_VECTOR(120, Scope.ALL, DefinitionSteps::addVector),
  DROP_VECTOR(120, Scope.ALL, DefinitionSteps::dropVector),
  REPLACE_VECTOR(50, Scope.ALL, DefinitionSteps::replaceVector),
  REPEAT_VECTORS(60, Scope.DEFINITION, DefinitionSteps::repeatVectors),
  CREATE_INDEX(300, Scope.DEFINITION, DefinitionSteps::createIndex),
  DROP_INDEX(80, Scope.DEFINITION, DefinitionSteps::dropIndex),
  RECREATE(15, Scope.ALL, DefinitionSteps::recreate),

  CREATE_KEY(100, Scope.ALL, (life, dice) -> life.shards.createKey(dice)),
  DROP_KEY(50, Scope.ALL, (life, dice) -> life.shards.dropKey(dice)),
  PREPARE_MOVE(40, Scope.ALL, (life, dice) -> life.shards.prepareMove(dice)),
  MOVE_TENANT(60, Scope.POINTS, (life, dice) -> life.shards.move(dice)),
  RESHARD(50, Scope.POINTS, (life, dice) -> life.shards.reshard(dice)),
  COPY_UNINDEXED(60, Scope.ALL, DefinitionSteps::copyUnindexed),
  MOVE_REPLICA(80, Scope.POINTS, (life, dice) -> life.shards.moveReplica(dice)),
  AWAIT_SHARDS(50, Scope.ALL, (life, _) -> life.shards.awaitQuiet()),

  BACKUP(30, Scope.POINTS, (life, dice) -> life.saves.backUp(dice)),
  SNAPSHOT(25, Scope.POINTS, (life, dice) -> life.saves.snapshot(dice)),
  MOMENT(15, Scope.POINTS, (life, dice) -> life.saves.markMoment(dice)),
  RESTORE(70, Scope.ALL, (life, dice) -> life.saves.restore(dice)),
  RESTORE_RENUMBERED(25, Scope.ALL, (life, dice) -> life.saves.restoreRenumbered(dice)),
  RESTORE_FROM_LISTENER(40, Scope.ALL, (life, dice) -> life.saves.restoreFromListener(dice)),
  ROLL_BACK_SHARDS(10, Scope.ALL, (life, dice) -> life.saves.rollBackShards(dice)),
  FORK(30, Scope.ALL, Copies::fork),
  ABORT_FORK(8, Scope.ALL, Copies::abortFork),
  UNDELETE(30, Scope.ALL, Copies::undelete),
  UNDROP_KEY(30, Scope.ALL, Copies::undropKey),
  EXPORT_AND_LOAD(2, Scope.ALL, Copies::exportAndLoad);

  /** What is compared with the model after a step. */
  enum Scope {
    NOTHING,

    /** The points, in a third of the cases. A wrong one usually lasts until the next check. */
    SOME,

    POINTS,

    /** The definition, and the points in a third of the cases. */
    DEFINITION,

    ALL
  }

  /**
   * How often it is drawn, relative to the others. Expensive steps are rare, or only in stories.
   */
  final int weight;

  final Scope scope;
  final BiConsumer<Life, Dice> action;

  Step(int weight, Route route) {
    this(weight, Scope.SOME, (life, dice) -> life.writer.write(dice, route));
  }

  Step(int weight, Scope scope, BiConsumer<Life, Dice> action) {
    this.weight = weight;
    this.scope = scope;
    this.action = action;
  }

  boolean fits(Traits traits) {
    return switch (this) {
      case CREATE_KEY, DROP_KEY, UNDROP_KEY, PREPARE_MOVE, MOVE_TENANT -> traits.keyed();
      case MOVE_REPLICA -> traits.peers() > 1;
      case RESTORE_RENUMBERED -> traits.keyed() && traits.peers() > 1;
      case RESTORE_FROM_LISTENER -> traits.listener();
      case RESHARD -> !traits.standalone();
      case COPY_UNINDEXED -> traits.defers() && !traits.standalone();
      default -> true;
    };
  }
}
