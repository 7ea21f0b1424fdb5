package io.sampo.storage.salvage;

import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.OperationCodec;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/** What the files of one replica still tell about a point. */
public record Remnant(Kind kind, ReplicatedPoint point) {
  /** The constants' names are part of the peer protocol. */
  public enum Kind {
    /** The replica's last version of the point, or its tombstone. */
    INTACT,
    /** An intact version, which a lost record may have deleted or changed. */
    DOUBTFUL,
    /** The last version, with bytes that cannot be verified. */
    UNVERIFIED,
    /** The timestamps of the last version, whose payload or vectors are lost. */
    STAMPS_ONLY,
    /** Nothing but the id. */
    ID_ONLY
  }

  static Remnant idOnly(PointId id) {
    return new Remnant(Kind.ID_ONLY, ReplicatedPoint.of(id, PointWriteTimestamps.UNKNOWN));
  }

  PointId id() {
    return point.id();
  }

  Stamp lastWrite() {
    return point.stamps().latest();
  }

  boolean isTombstone() {
    return kind == Kind.INTACT && !point.stamps().alive();
  }

  boolean hasVerifiedContent() {
    return kind == Kind.INTACT || kind == Kind.DOUBTFUL;
  }

  boolean hasContent() {
    return hasVerifiedContent() || kind == Kind.UNVERIFIED;
  }

  /** Replicas drop the timestamps of old field writes at different times, but keep these two. */
  boolean isSameVersion(Remnant other) {
    return point.stamps().existence().equals(other.point.stamps().existence())
        && lastWrite().equals(other.lastWrite());
  }

  boolean hasSameContent(Remnant other) {
    return Arrays.equals(content(), other.content());
  }

  private byte[] content() {
    var sorted = new Point(id(), new TreeMap<>(point.vectors()), point.payload());
    return OperationCodec.toBytes(new UpdateOperation.Upsert(List.of(sorted)), Stamp.BEGINNING, 0);
  }
}
