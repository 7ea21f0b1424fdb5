package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.data.remote.codec.ReadRequest;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.cluster.data.remote.codec.ViewLease;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends all reads of one remote replica under one lease, which the first read acquires. */
final class LeasedSender implements RemoteShardReader.Sender {
  private final RemoteShardReader.Sender sender;
  private final Supplier<ViewLease> acquire;
  private @Nullable ViewLease lease;

  LeasedSender(RemoteShardReader.Sender sender, Supplier<ViewLease> acquire) {
    this.sender = sender;
    this.acquire = acquire;
  }

  @Override
  public CompletionStage<ShardResponse> ask(
      ReadRequest<?> request, String operation, Duration limit, RemoteReadLimits limits) {
    var sent = lease();
    return sender
        .ask(request, operation, limit, limits.under(sent))
        .thenApply(response -> {
          markGranted(sent);
          return response;
        });
  }

  private synchronized ViewLease lease() {
    if (lease == null) {
      lease = acquire.get();
    }
    return lease;
  }

  private synchronized void markGranted(ViewLease sent) {
    lease = new ViewLease(sent.holder(), sent.number(), true);
  }
}
