package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.control.catalog.CatalogCommand.ChangeAliases;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionDiff.QuantizationDiff;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.QuantizationConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * The JSON codec for catalog state, events and commands in the log, on disk and between peers.
 * Unknown fields are ignored for forward compatibility. A {@code kind} field identifies subtypes,
 * and its values are part of the format.
 */
public final class CatalogCodec {
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  private interface ByKind {}

  private static final ObjectMapper JSON = newMapper();

  private CatalogCodec() {}

  /** Returns a mapper that supports all catalog types, for messages that embed them. */
  public static ObjectMapper newMapper() {
    var mapper =
        JsonMapper.builder(factory())
            .configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false)
            .addMixIn(CatalogEvent.class, ByKind.class)
            .addMixIn(CatalogCommand.class, ByKind.class)
            .addMixIn(CatalogCommand.ReviveShard.Renewal.class, ByKind.class)
            .addMixIn(RestoreEntry.Source.class, ByKind.class)
            .addMixIn(AliasAction.class, ByKind.class)
            .addMixIn(QuantizationConfig.class, ByKind.class)
            .addMixIn(QuantizationDiff.class, ByKind.class)
            .addMixIn(OptimizationThreads.class, ByKind.class)
            .addMixIn(NewVector.class, ByKind.class)
            .addMixIn(CatalogCommand.ReviveShard.class, OmitUnsetCatalogFieldsMixin.class)
            .addMixIn(CatalogCommand.CreateShardKey.class, OmitUnsetCatalogFieldsMixin.class)
            .addMixIn(RestoreEntry.class, OmitUnsetCatalogFieldsMixin.class)
            .addModule(new CatalogJacksonModule())
            .addModule(new SimpleModule().addDeserializer(Object.class, new UserValue()))
            .build();
    events(mapper);
    commands(mapper);
    mapper.registerSubtypes(
        new NamedType(QuantizationConfig.Scalar.class, "scalar"),
        new NamedType(QuantizationConfig.Product.class, "product"),
        new NamedType(QuantizationConfig.Binary.class, "binary"),
        new NamedType(QuantizationConfig.Turbo.class, "turbo"),
        new NamedType(QuantizationDiff.Disabled.class, "disabled"),
        new NamedType(QuantizationDiff.Replace.class, "replace"),
        new NamedType(OptimizationThreads.Auto.class, "auto"),
        new NamedType(OptimizationThreads.Fixed.class, "fixed"),
        new NamedType(NewVector.Dense.class, "dense"),
        new NamedType(NewVector.Sparse.class, "sparse"));
    return mapper;
  }

  /**
   * Returns a JSON factory that can parse all of its own output. Jackson's default factory cannot:
   * it limits the length of names and strings, fails on names with colliding hashes, and rejects
   * escaped surrogate pairs in names. Disabling name canonicalization avoids the last problem by
   * selecting Jackson's character-based parser.
   */
  private static JsonFactory factory() {
    return JsonFactory.builder()
        // Older releases cannot parse an escaped surrogate pair in a field name.
        .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
        .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
        .streamReadConstraints(
            StreamReadConstraints.builder()
                .maxNameLength(Integer.MAX_VALUE)
                .maxStringLength(Integer.MAX_VALUE)
                .build())
        .build();
  }

  /** Deserializes the values of a collection's metadata with the same rules as payload values. */
  private static final class UserValue extends JsonDeserializer<Object> {
    @Override
    public @Nullable Object deserialize(JsonParser json, DeserializationContext context)
        throws IOException {
      return Payloads.valueFromJson(json);
    }
  }

  /** Returns the Jackson module for ids, paths and errors, for use in other mappers. */
  public static Module values() {
    return new CatalogJacksonModule();
  }

  private static void events(ObjectMapper mapper) {
    mapper.registerSubtypes(
        new NamedType(CatalogEvent.CollectionCreated.class, "collection_created"),
        new NamedType(CatalogEvent.CollectionReconfigured.class, "collection_reconfigured"),
        new NamedType(CatalogEvent.CollectionDeleted.class, "collection_deleted"),
        new NamedType(CatalogEvent.DeletionKept.class, "deletion_kept"),
        new NamedType(CatalogEvent.DeletionUndone.class, "deletion_undone"),
        new NamedType(CatalogEvent.IndexCreated.class, "index_created"),
        new NamedType(CatalogEvent.IndexDropped.class, "index_dropped"),
        new NamedType(CatalogEvent.ShardKeyCreated.class, "shard_key_created"),
        new NamedType(CatalogEvent.ShardKeyDropped.class, "shard_key_dropped"),
        new NamedType(CatalogEvent.AliasSet.class, "alias_set"),
        new NamedType(CatalogEvent.AliasRemoved.class, "alias_removed"),
        new NamedType(CatalogEvent.ReplicaStateSet.class, "replica_state_set"),
        new NamedType(CatalogEvent.LeaderElected.class, "leader_elected"),
        new NamedType(CatalogEvent.IncarnationRaised.class, "incarnation_raised"),
        new NamedType(CatalogEvent.TransferStarted.class, "transfer_started"),
        new NamedType(CatalogEvent.TransferFinished.class, "transfer_finished"),
        new NamedType(CatalogEvent.TransferAborted.class, "transfer_aborted"),
        new NamedType(CatalogEvent.ReshardingStarted.class, "resharding_started"),
        new NamedType(
            CatalogEvent.MultiShardReshardingStarted.class, "multi_shard_resharding_started"),
        new NamedType(CatalogEvent.ReshardingAdvanced.class, "resharding_advanced"),
        new NamedType(CatalogEvent.ReshardingEnded.class, "resharding_ended"),
        new NamedType(CatalogEvent.RestoreChanged.class, "restore_changed"),
        new NamedType(CatalogEvent.CollectionForked.class, "collection_forked"),
        new NamedType(CatalogEvent.PeerRemovalStarted.class, "peer_removal_started"),
        new NamedType(CatalogEvent.PeerRemoved.class, "peer_removed"),
        new NamedType(CatalogEvent.PeerReplaced.class, "peer_replaced"),
        new NamedType(CatalogEvent.KeySet.class, "key_set"),
        new NamedType(CatalogEvent.KeyRemoved.class, "key_removed"));
  }

  private static void commands(ObjectMapper mapper) {
    mapper.registerSubtypes(
        new NamedType(CatalogCommand.CreateCollection.class, "create_collection"),
        new NamedType(CatalogCommand.UpdateCollection.class, "update_collection"),
        new NamedType(CatalogCommand.DeleteCollection.class, "delete_collection"),
        new NamedType(CatalogCommand.RestoreDeleted.class, "restore_deleted"),
        new NamedType(CatalogCommand.PurgeDeleted.class, "purge_deleted"),
        new NamedType(ChangeAliases.class, "change_aliases"),
        new NamedType(AliasAction.Create.class, "create"),
        new NamedType(AliasAction.Delete.class, "delete"),
        new NamedType(AliasAction.Rename.class, "rename"),
        new NamedType(CatalogCommand.CreateIndex.class, "create_index"),
        new NamedType(CatalogCommand.DropIndex.class, "drop_index"),
        new NamedType(CatalogCommand.CreateVector.class, "create_vector"),
        new NamedType(CatalogCommand.DropVector.class, "drop_vector"),
        new NamedType(CatalogCommand.CreateShardKey.class, "create_shard_key"),
        new NamedType(CatalogCommand.DropShardKey.class, "drop_shard_key"),
        new NamedType(CatalogCommand.SetReplicaStates.class, "set_replica_states"),
        new NamedType(CatalogCommand.DeclareDead.class, "declare_dead"),
        new NamedType(CatalogCommand.ClaimLeadership.class, "claim_leadership"),
        new NamedType(CatalogCommand.StartTransfer.class, "start_transfer"),
        new NamedType(CatalogCommand.RecoverReplica.class, "recover_replica"),
        new NamedType(CatalogCommand.CopyPoints.class, "copy_points"),
        new NamedType(CatalogCommand.OpenTransfer.class, "open_transfer"),
        new NamedType(CatalogCommand.FinishTransfer.class, "finish_transfer"),
        new NamedType(CatalogCommand.AbortTransfer.class, "abort_transfer"),
        new NamedType(CatalogCommand.ReplaceTransfer.class, "replace_transfer"),
        new NamedType(CatalogCommand.Batch.class, "batch"),
        new NamedType(CatalogCommand.ChangeStandby.class, "change_standby"),
        new NamedType(CatalogCommand.MirrorConfig.class, "mirror_config"),
        new NamedType(CatalogCommand.StartResharding.class, "start_resharding"),
        new NamedType(CatalogCommand.AdvanceResharding.class, "advance_resharding"),
        new NamedType(CatalogCommand.EndResharding.class, "end_resharding"),
        new NamedType(CatalogCommand.AbortResharding.class, "abort_resharding"),
        new NamedType(CatalogCommand.StartRestore.class, "start_restore"),
        new NamedType(CatalogCommand.AdvanceRestore.class, "advance_restore"),
        new NamedType(CatalogCommand.AbortRestore.class, "abort_restore"),
        new NamedType(RestoreEntry.Source.Backup.class, "backup"),
        new NamedType(RestoreEntry.Source.Snapshot.class, "snapshot"),
        new NamedType(RestoreEntry.Source.Fork.class, "fork"),
        new NamedType(RestoreEntry.Source.Archive.class, "archive"),
        new NamedType(CatalogCommand.StartFork.class, "start_fork"),
        new NamedType(CatalogCommand.DropReplica.class, "drop_replica"),
        new NamedType(CatalogCommand.ReviveShard.class, "revive_shard"),
        new NamedType(CatalogCommand.ReviveShard.Renewal.Restore.class, "restore"),
        new NamedType(CatalogCommand.ReviveShard.Renewal.Recreate.class, "recreate"),
        new NamedType(CatalogCommand.ReviveShard.Renewal.Promote.class, "promote_replica"),
        new NamedType(CatalogCommand.RemovePeer.class, "remove_peer"),
        new NamedType(CatalogCommand.ReplacePeer.class, "replace_peer"),
        new NamedType(CatalogCommand.SetKey.class, "set_key"));
  }

  /**
   * Serializes a value to JSON as the given type. For a sealed type, the JSON includes a {@code
   * kind} field that names the subtype.
   */
  public static byte[] write(Object value, Class<?> as) {
    return JsonMappers.bytes(JSON.writerFor(as), value);
  }

  /**
   * Deserializes the output of {@link #write}.
   *
   * @throws UncheckedIOException if the input is malformed
   */
  public static <T> T read(byte[] bytes, Class<T> as) {
    return JsonMappers.read(JSON, bytes, as, "metadata");
  }
}
