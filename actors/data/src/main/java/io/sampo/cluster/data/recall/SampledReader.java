package io.sampo.cluster.data.recall;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.NoOpHardwareUsageCounter;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A view of a local replica whose searches pass through the {@link RecallSampler}. */
record SampledReader(RecallSampler sampler, ReplicaId replica, LocalShardReader view)
    implements LocalShardReader {
  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    // The warm-up's searches are charged to no account, and are not those of a client.
    if (request instanceof ShardReadRequest.Search(var search, var payload, var vectors)
        && deadline.usage() != NoOpHardwareUsageCounter.INSTANCE) {
      var tuned = sampler.offer(replica, search);
      if (!tuned.params().equals(search.params())) {
        return view.read(new ShardReadRequest.Search(tuned, payload, vectors), deadline)
            .thenApply(request::respond);
      }
    }
    return view.read(request, deadline);
  }

  @Override
  public <A> A readSync(ShardReadRequest.SingleThreaded<A> request, Deadline deadline) {
    return view.readSync(request, deadline);
  }

  @Override
  public LocalShardReader stored() {
    return view.stored();
  }

  @Override
  public LocalShardReader withoutExpired(ExpiryCutoff cutoff) {
    return new SampledReader(sampler, replica, view.withoutExpired(cutoff));
  }

  @Override
  public List<ReplicatedPoint> tombstonesOfExpired(
      ExpiryCutoff cutoff, int limit, Deadline deadline) {
    return view.tombstonesOfExpired(cutoff, limit, deadline);
  }

  @Override
  public WriteVisibilityWatermark visibility() {
    return view.visibility();
  }
}
