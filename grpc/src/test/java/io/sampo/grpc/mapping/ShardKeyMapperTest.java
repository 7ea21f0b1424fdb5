package io.sampo.grpc.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.proto.Points;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ShardKeyMapperTest {
  private static final Collections.ShardKey WORD =
      Collections.ShardKey.newBuilder().setKeyword("a").build();
  private static final Collections.ShardKey NUMBER =
      Collections.ShardKey.newBuilder().setNumber(-1).build();

  @Test
  void keysRoundTrip() {
    assertThat(ShardKeyMapper.key(ShardKeyMapper.key(WORD))).isEqualTo(WORD);
    assertThat(ShardKeyMapper.key(ShardKeyMapper.key(NUMBER))).isEqualTo(NUMBER);
    assertThatThrownBy(() -> ShardKeyMapper.key(Collections.ShardKey.getDefaultInstance()))
        .isInstanceOf(InvalidArgumentException.class);
  }

  @Test
  void mapsTheFallbackKey() {
    var selector =
        Points.ShardKeySelector.newBuilder().addShardKeys(WORD).setFallback(NUMBER).build();
    assertThat(ShardKeyMapper.selector(selector))
        .isEqualTo(new ShardKeySelector(List.of(new ShardKey.Name("a")), new ShardKey.Num(-1)));
  }

  @Test
  void absentFieldsMapToNull() {
    assertThat(
            ShardKeyMapper.newShardKey(
                Collections.CreateShardKey.newBuilder().setShardKey(WORD).build()))
        .isEqualTo(new NewShardKey(new ShardKey.Name("a"), null, null, null, null));
    var all =
        Collections.CreateShardKey.newBuilder()
            .setShardKey(NUMBER)
            .setShardsNumber(2)
            .setReplicationFactor(3)
            .addPlacement(7)
            .setInitialState(Collections.ReplicaState.Partial)
            .build();
    assertThat(ShardKeyMapper.newShardKey(all))
        .isEqualTo(
            new NewShardKey(
                new ShardKey.Num(-1), 2, 3, List.of(new PeerId(7)), ReplicaState.PARTIAL));
  }

  @Test
  void aKeyHasAtLeastOneShardAndReplica() {
    var key = Collections.CreateShardKey.newBuilder().setShardKey(WORD);
    var noShards = key.clone().setShardsNumber(0).build();
    var noReplicas = key.clone().setReplicationFactor(0).build();
    assertThatThrownBy(() -> ShardKeyMapper.newShardKey(noShards))
        .isInstanceOf(InvalidArgumentException.class);
    assertThatThrownBy(() -> ShardKeyMapper.newShardKey(noReplicas))
        .isInstanceOf(InvalidArgumentException.class);
  }

  @ParameterizedTest
  @EnumSource(
      value = Collections.ReplicaState.class,
      mode = EnumSource.Mode.EXCLUDE,
      names = "UNRECOGNIZED")
  void mapsEveryReplicaState(Collections.ReplicaState state) {
    var key =
        Collections.CreateShardKey.newBuilder().setShardKey(WORD).setInitialState(state).build();
    var wanted = ShardKeyMapper.newShardKey(key).initial();
    assertThat(wanted).isNotNull();
    assertThat(wanted == null ? "" : wanted.label()).isEqualTo(state.name());
  }
}
