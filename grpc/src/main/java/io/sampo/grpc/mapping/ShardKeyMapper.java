package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.proto.Points;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import org.jspecify.annotations.Nullable;

/** Maps shard keys and shard key selectors between protobuf and the model. */
public final class ShardKeyMapper {

  private ShardKeyMapper() {}

  /** Maps the {@code shard_key_selector} of a request. */
  static @Nullable ShardKeySelector of(Message request) {
    return ProtoFields.get(request, "shard_key_selector", ShardKeySelector.class);
  }

  static ShardKeySelector selector(Points.ShardKeySelector selector) {
    return new ShardKeySelector(
        FilterMapper.known(selector).getShardKeysList().stream().map(ShardKeyMapper::key).toList(),
        selector.hasFallback() ? key(selector.getFallback()) : null);
  }

  public static ShardKey key(Collections.ShardKey key) {
    return switch (key.getKeyCase()) {
      case KEYWORD -> new ShardKey.Name(key.getKeyword());
      case NUMBER -> new ShardKey.Num(key.getNumber());
      case KEY_NOT_SET -> throw new InvalidArgumentException("Malformed shard key");
    };
  }

  public static Collections.ShardKey key(ShardKey key) {
    var builder = Collections.ShardKey.newBuilder();
    return switch (key) {
      case ShardKey.Name(var word) -> builder.setKeyword(word).build();
      case ShardKey.Num(var number) -> builder.setNumber(number).build();
    };
  }

  public static NewShardKey newShardKey(Collections.CreateShardKey create) {
    return new NewShardKey(
        key(create.getShardKey()),
        atLeastOne(create, "shards_number"),
        atLeastOne(create, "replication_factor"),
        create.getPlacementCount() == 0
            ? null
            : create.getPlacementList().stream().map(PeerId::new).toList(),
        ProtoFields.get(create, "initial_state", ReplicaState.class));
  }

  private static @Nullable Integer atLeastOne(Collections.CreateShardKey create, String name) {
    var count = ProtoFields.get(create, name, Integer.class);
    if (count != null && count == 0) {
      throw new InvalidArgumentException("`" + name + "` cannot be zero");
    }
    return count;
  }
}
