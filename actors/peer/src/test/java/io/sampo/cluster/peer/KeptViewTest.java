package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.IdlePeers.replicas;
import static io.sampo.cluster.peer.IdlePeers.upsert;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.io.Unmapper;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ViewKeeper;
import io.sampo.storage.shard.ViewLostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class KeptViewTest {
  private static void sweep() {
    for (int i = 0; i < 5; i++) {
      Unmapper.busy().forEach(Unmapper::sweep);
    }
  }

  @Test
  void aDeletedCollectionStaysReadableUntilItsLastReadEnds(@TempDir Path folder) {
    try (var peers = new IdlePeers(folder, InstantSource.system())) {
      var peer = peers.start(ResidencySettings.UNLIMITED);
      peer.create(1, 1, null);
      upsert(peer, 0, 100);
      var view = replicas(peer).all().values().iterator().next().reads().data();
      var scroll =
          new ShardReadRequest.Scroll(
              null, 1000, Filter.ALL, PayloadSelector.ALL, VectorSelector.ALL);
      var keeper = new ViewKeeper();
      var deadline = Deadline.in("Scroll", TestNode.PATIENCE).keptBy(keeper.part());
      assertThat(view.readSync(scroll, deadline)).hasSize(100);

      get(peer.node().collections().delete("c", null));
      Polling.await(() -> !Files.exists(peers.shardFolder(0)));
      sweep();
      assertThat(view.readSync(scroll, deadline)).hasSize(100);

      keeper.close();
      sweep();
      assertThatThrownBy(() -> view.readSync(scroll, deadline))
          .isInstanceOf(ViewLostException.class);
    }
  }
}
