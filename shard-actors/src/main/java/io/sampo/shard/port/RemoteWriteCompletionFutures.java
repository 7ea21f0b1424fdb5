package io.sampo.shard.port;

import io.sampo.storage.model.PeerId;

/** The progress of a write at another peer's replica. */
public record RemoteWriteCompletionFutures(PeerId peer, WriteCompletionFutures progress) {}
