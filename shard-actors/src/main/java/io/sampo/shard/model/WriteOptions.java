package io.sampo.shard.model;

import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.storage.model.HardwareUsageCounter;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.UpdateRequest;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledgement and ordering options of a write.
 *
 * @param await false to respond once the write is in the WAL, true to wait until it is visible
 * @param timeout how long to wait before responding with {@code wait_timeout}
 * @param usage the account to charge for I/O, or {@code null}
 * @param idempotencyKey identifies the repetitions of one update by a client, or {@code null}
 * @param requireChange whether a conditional update that changes no point is an error
 * @param profile the step below which the write records its work
 * @param inference the context for embedding, or {@code null}
 * @param originals the updates as the client sent them, if their inputs have been embedded since.
 *     Repetitions are compared by these, because a model may not return the same vector twice
 */
public record WriteOptions(
    boolean await,
    Ordering ordering,
    @Nullable Duration timeout,
    @Nullable HardwareUsageCounter usage,
    @Nullable String idempotencyKey,
    boolean requireChange,
    ProfileStep profile,
    @Nullable InferenceContext inference,
    List<UpdateRequest> originals) {
  /** Options that wait for visibility, with weak ordering and the default timeout. */
  public static final WriteOptions WAIT = new WriteOptions(true, Ordering.WEAK, null);

  public WriteOptions(boolean await, Ordering ordering, @Nullable Duration timeout) {
    this(await, ordering, timeout, null, null, false, ProfileStep.NONE, null, List.of());
  }

  public WriteOptions withIdempotencyKey(@Nullable String key) {
    return new WriteOptions(
        await, ordering, timeout, usage, key, requireChange, profile, inference, originals);
  }

  public WriteOptions withRequireChange(boolean required) {
    return new WriteOptions(
        await, ordering, timeout, usage, idempotencyKey, required, profile, inference, originals);
  }

  public WriteOptions withInference(@Nullable InferenceContext context) {
    return new WriteOptions(
        await,
        ordering,
        timeout,
        usage,
        idempotencyKey,
        requireChange,
        profile,
        context,
        originals);
  }

  public WriteOptions withOriginals(List<UpdateRequest> updates) {
    return new WriteOptions(
        await,
        ordering,
        timeout,
        usage,
        idempotencyKey,
        requireChange,
        profile,
        inference,
        updates);
  }

  public WriteOptions within(ProfileStep step) {
    return new WriteOptions(
        await, ordering, timeout, usage, idempotencyKey, requireChange, step, inference, originals);
  }

  /**
   * Returns a copy that records I/O usage in {@code account}. Has no effect if the account is null
   * or the client does not wait for the write.
   */
  public WriteOptions chargedTo(@Nullable HardwareUsageCounter account) {
    return account == null || !await
        ? this
        : new WriteOptions(
            true,
            ordering,
            timeout,
            account.open(),
            idempotencyKey,
            requireChange,
            profile,
            inference,
            originals);
  }

  /** Qdrant's write ordering level, which determines the peer that timestamps a write. */
  public enum Ordering {
    WEAK,
    MEDIUM,
    STRONG
  }
}
