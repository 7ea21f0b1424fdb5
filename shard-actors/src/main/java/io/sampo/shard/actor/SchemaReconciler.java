package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.WriteTag;
import io.sampo.shard.port.FreeDiskSpaceProvider;
import io.sampo.storage.engine.VectorWriteValidator;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares an open replica's schema with the catalog's, and provides the operation that makes them
 * equal. It also fits the replica's updates to the schema at the end of its log: new ones are
 * validated and tagged with its version, and those of a later version wait in the queue. Only the
 * replica's actor may use it.
 */
final class SchemaReconciler {
  private final LocalReplica replica;
  private final FreeDiskSpaceProvider space;

  /** The engine's schema once it has applied the log. */
  private ShardSchema logged;

  /** The last schema of the catalog that {@link #logged} was found to meet. */
  private @Nullable ShardSchema met;

  private @Nullable ShardSchema attempted;
  private @Nullable VectorWriteValidator validator;

  SchemaReconciler(LocalReplica replica, FreeDiskSpaceProvider space) {
    this.replica = replica;
    this.space = space;
    this.logged = replica.engine().schema();
  }

  /**
   * Takes the schema from the engine, which an operation logged under 0.3.0 may have changed. Does
   * nothing until the engine has applied the log.
   */
  void refresh() {
    if (replica.worker().backlog() == 0) {
      assume(replica.engine().schema());
    }
  }

  /** Records the schema at the end of the log. */
  void assume(ShardSchema schema) {
    logged = schema;
    met = null;
    validator = schema.version() == 0 ? null : new VectorWriteValidator(schema.vectors());
    replica.queue().admitUpTo(schema.version());
  }

  /** Returns the schema that must be logged before anything else, if there is one. */
  Optional<ShardSchema> findDue() {
    var wanted = replica.wantedSchema().orElse(null);
    if (wanted == null || wanted.equals(met)) {
      return Optional.empty();
    }
    if (wanted.isMetBy(logged)) {
      met = wanted;
      validator = wanted.version() == 0 ? null : new VectorWriteValidator(logged.vectors());
      return Optional.empty();
    }
    // The first attempt is made on any disk, since a deletion frees space.
    return wanted.equals(attempted) && !space.hasRoomForState()
        ? Optional.empty()
        : Optional.of(wanted);
  }

  /** Returns the event that sets a schema. It belongs to no writer, and advances no clock. */
  OperationLogged begin(ReplicaFsmState state, ShardSchema schema) {
    attempted = schema;
    return new OperationLogged(
        state.lastOperation() + 1,
        new Stamp(Stamp.BEGINNING.peer(), 0, 0, state.latestHlt()),
        new UpdateOperation.SetSchema(schema));
  }

  /**
   * Returns the tag for an operation that originates here. Other replicas may apply it under a
   * later schema, so they could not tell that it is invalid.
   *
   * @throws RejectedException if one of its vectors does not fit
   */
  WriteTag admit(UpdateOperation operation, WriteTag tag) {
    if (validator != null) {
      validator.check(operation);
    }
    return logged.versions().hasChanges() ? tag.withVectorVersion(logged.version()) : tag;
  }
}
