package io.sampo.cluster.standby.remote;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.digest.DigestBuilder;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A standby's request to its source. All are idempotent. The names of the kinds and components are
 * the wire format between sites, which may run different releases. {@link SourceCodec} rejects one
 * that lacks a UUID, a text or its {@link Known}.
 *
 * @param <R> the response
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
  @JsonSubTypes.Type(value = SourceRequest.ListCollections.class, name = "list"),
  @JsonSubTypes.Type(value = SourceRequest.Describe.class, name = "describe"),
  @JsonSubTypes.Type(value = SourceRequest.Open.class, name = "open"),
  @JsonSubTypes.Type(value = SourceRequest.Read.class, name = "read"),
  @JsonSubTypes.Type(value = SourceRequest.Fetch.class, name = "fetch"),
  @JsonSubTypes.Type(value = SourceRequest.Compare.class, name = "compare"),
  @JsonSubTypes.Type(value = SourceRequest.GetDigest.class, name = "digest"),
  @JsonSubTypes.Type(value = SourceRequest.Count.class, name = "count"),
  @JsonSubTypes.Type(value = SourceRequest.GetHistory.class, name = "history"),
  @JsonSubTypes.Type(value = SourceRequest.Retain.class, name = "retain"),
  @JsonSubTypes.Type(value = SourceRequest.Fence.class, name = "fence")
})
public sealed interface SourceRequest<R> {
  /** The maximum number of points that a request lists or asks for. */
  int MAX_PAGE_POINTS = 2_048;

  /** Returns the class that this kind of request gives for {@code R}. */
  @SuppressWarnings("unchecked") // every request declares R as a class without type parameters
  default Class<R> responseType() {
    var type = TypeFactory.defaultInstance().constructType(getClass());
    return (Class<R>) type.findTypeParameters(SourceRequest.class)[0].getRawClass();
  }

  /** A request that changes the source, and so needs full access. */
  sealed interface Control<R> extends SourceRequest<R> {}

  /** Lists the collections and aliases, unless the catalog is still at {@code knownIndex}. */
  record ListCollections(long knownIndex) implements SourceRequest<Listing> {}

  record Describe(UUID collection) implements SourceRequest<Definition> {}

  /** Asks for a cursor at the end of the feed. */
  record Open(UUID collection) implements SourceRequest<SourceResponse.Head> {}

  /**
   * What the standby has of a collection.
   *
   * @param index the catalog index that the responding peer must have applied
   * @param definition the {@linkplain Definition#fingerprint fingerprint} of its definition
   */
  record Known(String cursor, long index, String definition) {}

  /**
   * Reads the next operations, and waits up to {@code waitMillis} while there are none.
   *
   * @param knowsRollbacks always true. A standby that omits it is too old, and would discard the
   *     writes that the source has lost.
   */
  record Read(Known known, long waitMillis, boolean knowsRollbacks)
      implements SourceRequest<SourceResponse.Next> {
    public Read {
      if (!knowsRollbacks) {
        throw new IllegalArgumentException("the standby is too old");
      }
    }
  }

  record Fetch(Known known, @Nullable ShardKey key, List<PointId> ids)
      implements SourceRequest<SourceResponse.Points> {
    public Fetch {
      ids = List.copyOf(ids);
      checkPage(ids.size());
    }
  }

  /**
   * Asks for the points that differ in a range of ids. The source may compare only the first part
   * of the range.
   *
   * @param after the id after which the range begins; {@code null} at the first point
   * @param last the end of the range; {@code null} if it has none
   * @param points the hashes of all points that the standby has in the range
   */
  record Compare(
      Known known,
      @Nullable ShardKey key,
      @Nullable PointId after,
      @Nullable PointId last,
      List<PointHash> points,
      int limit)
      implements SourceRequest<SourceResponse.Points> {
    public Compare {
      points = List.copyOf(points);
      checkPage(limit);
    }
  }

  /** A point's id, and the hash of its content that a {@link Digest} also uses. */
  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  record PointHash(PointId id, long hash) {
    public PointHash {
      Objects.requireNonNull(id);
    }

    public static PointHash of(ReplicatedPoint point) {
      return new PointHash(
          point.id(), DigestBuilder.hashOf(point.id(), point.payload(), point.vectors()));
    }
  }

  record GetDigest(UUID collection) implements SourceRequest<Digest> {}

  /** Asks for the number of stored points, which is negative while it is not known. */
  record Count(UUID collection) implements SourceRequest<Long> {}

  /** Asks how far a collection had followed its source when it was promoted. */
  record GetHistory(UUID collection) implements SourceRequest<SourceResponse.History> {}

  /** Sets {@code sampo_changes} on a collection that lacks it. */
  record Retain(UUID collection) implements Control<Boolean> {}

  /**
   * Makes the source read-only for a switchover. It responds when its replicas have the same
   * writes.
   *
   * @param link the standby's link
   * @param copies the ids of the standby's collections, by those of the source's
   * @param names what the standby was told to follow
   */
  record Fence(
      UUID switchover,
      UUID link,
      List<String> collections,
      Map<UUID, UUID> copies,
      List<String> names)
      implements Control<Listing> {
    public Fence {
      collections = List.copyOf(collections);
      copies = Map.copyOf(copies);
      names = List.copyOf(names);
    }
  }

  private static void checkPage(int points) {
    if (points < 1 || points > MAX_PAGE_POINTS) {
      throw new IllegalArgumentException("a page has 1 to " + MAX_PAGE_POINTS + " points");
    }
  }
}
