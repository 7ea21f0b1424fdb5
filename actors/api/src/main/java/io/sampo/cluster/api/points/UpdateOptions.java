package io.sampo.cluster.api.points;

import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.UpdateRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of a client's point update.
 *
 * @param write the part that replicas get
 * @param idempotencyKey identifies the repetitions of the update, or {@code null}
 * @param originals the updates as the client sent them, if their inputs have been embedded since.
 *     Repetitions are compared by these, because a model may not return the same vector twice
 */
public record UpdateOptions(
    WriteOptions write,
    RequestContext context,
    @Nullable String idempotencyKey,
    List<UpdateRequest> originals) {

  /** Returns the options of a request's update, or throws if one of its headers is malformed. */
  public static UpdateOptions of(WriteOptions write, RequestContext context) {
    context.headers().checkUpdate();
    return new UpdateOptions(write, context, context.headers().idempotencyKey(), List.of());
  }

  public UpdateOptions withOriginals(List<UpdateRequest> updates) {
    return new UpdateOptions(write, context, idempotencyKey, updates);
  }

  /** Returns the options for one operation of a batch, which has its own idempotency key. */
  public UpdateOptions forOperation(int index) {
    return idempotencyKey == null
        ? this
        : new UpdateOptions(
            write,
            context,
            keyOfOperation(idempotencyKey, index),
            originals.isEmpty() ? originals : List.of(originals.get(index)));
  }

  /** Returns the key of one operation of a batch. It has a space, so no client can send it. */
  public static String keyOfOperation(String batchKey, int index) {
    return batchKey + " " + index;
  }
}
