package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.data.remote.codec.ReplicationBatchResults;
import io.sampo.cluster.data.remote.codec.ReplicationCodec.Batch;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.function.Function;

/** The transport for replicated operations. Thread-safe and non-blocking. */
interface ReplicationTransport {
  /** Encodes a batch once, and returns a function that sends it to one peer. */
  Function<PeerId, ReplicationBatchResults> send(Batch batch, Duration limit);
}
