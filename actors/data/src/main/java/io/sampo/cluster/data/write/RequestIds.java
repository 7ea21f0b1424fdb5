package io.sampo.cluster.data.write;

import io.sampo.shard.model.RequestId;
import io.sampo.storage.hash.Sha256;
import io.sampo.storage.model.UpdateRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeSet;

/** Gives this peer's updates their identities, and tracks which are in flight. Thread-safe. */
final class RequestIds {

  private final long origin;
  private final TreeSet<Long> running = new TreeSet<>();
  private long last;

  /** Creates the source; {@code origin} must differ between peers and between their runs. */
  RequestIds(long origin) {
    this.origin = origin;
  }

  /** Numbers an update, which is in flight until {@link #finish}. */
  synchronized RequestId begin() {
    running.add(++last);
    return new RequestId(origin, last, running.first(), null);
  }

  synchronized void finish(RequestId id) {
    running.remove(id.number());
  }

  /** Returns the identity of an update with an idempotency key, which is the same on all peers. */
  static RequestId of(String key, UpdateRequest request) {
    return of(key, UpdateFingerprint.of(request));
  }

  /** Returns the identity of a whole batch. Each of its operations has one of its own. */
  static RequestId ofBatch(String key, List<UpdateRequest> operations) {
    return of(key, UpdateFingerprint.of(operations));
  }

  private static RequestId of(String key, long fingerprint) {
    var hash = ByteBuffer.wrap(Sha256.hash(key));
    return new RequestId(hash.getLong(), hash.getLong(), 0, fingerprint);
  }
}
