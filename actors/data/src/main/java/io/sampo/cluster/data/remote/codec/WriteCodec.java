package io.sampo.cluster.data.remote.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.cluster.data.routing.replica.Handover;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import io.sampo.shard.codec.ReceiptCodec;
import io.sampo.shard.model.WriteId;
import io.sampo.shard.model.WriteOptions.Ordering;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.UpdateResult.Status;
import io.sampo.storage.operation.OperationCodec;
import io.sampo.storage.operation.OperationFormatException;
import io.sampo.storage.operation.OperationSizeEstimator;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The big-endian wire format of forwarded unconditional upserts, migrated points and write
 * responses. Points are encoded as in the WAL. The shard key is omitted, because the write is
 * already routed. The first byte distinguishes these messages from CBOR maps and {@link
 * SearchCodec}.
 */
final class WriteCodec {
  private static final byte REQUEST = 3;
  private static final byte UPDATED = 4;

  /**
   * The type tag (first byte) of an upsert message that also carries the version of the hash ring
   * used to route it.
   */
  private static final byte RING_REQUEST = 5;

  /** The first byte of a message with points migrated by resharding. The resharding id follows. */
  private static final byte MOVED = 6;

  /** The first byte of a prefix to a request, with its {@link Fencing}. */
  private static final byte FENCED = 7;

  /** The same prefix before migrated points. */
  private static final byte FENCED_MOVED = 8;

  /** The first byte of a prefix to an upsert, with the shard key that it falls back from. */
  private static final byte FALLBACK = 11;

  private static final byte NONE = 0;
  private static final byte SOME = 1;

  private static final int HEAD_BYTES = 128;

  /**
   * The write orderings, indexed by their wire code. Do not reorder this list or the following one.
   */
  private static final List<Ordering> ORDERINGS =
      List.of(Ordering.WEAK, Ordering.MEDIUM, Ordering.STRONG);

  private static final List<Status> STATUSES =
      List.of(Status.ACKNOWLEDGED, Status.COMPLETED, Status.WAIT_TIMEOUT);

  private WriteCodec() {}

  /** Returns whether the message is an upsert request. */
  static boolean isRequest(byte[] bytes) {
    return bytes.length > 0
        && (bytes[0] == REQUEST
            || bytes[0] == RING_REQUEST
            || bytes[0] == FENCED
            || bytes[0] == FALLBACK);
  }

  /** Returns whether the message carries points that migrate to another shard. */
  static boolean isMoved(byte[] bytes) {
    return bytes.length > 0 && (bytes[0] == MOVED || bytes[0] == FENCED_MOVED);
  }

  /** Returns whether the message is a binary upsert, point migration or write response. */
  static boolean matches(byte[] bytes) {
    return isRequest(bytes) || isMoved(bytes) || (bytes.length > 0 && bytes[0] == UPDATED);
  }

  /** Encodes an upsert, migrated points or a write response; returns null for other values. */
  static byte @Nullable [] write(Object value) {
    return switch (value) {
      case RequestEnvelope request
          when request.ask() instanceof ReplicationRequest.Write ask
              && ask.write()
                  instanceof
                  ShardWriteRequest.Points(UpdateRequest.Upsert upsert, var ring, _, _, _)
              && upsert.mode() == UpdateRequest.UpdateMode.UPSERT
              && upsert.filter() == null ->
          request(request, ask, new UpdateOperation.Upsert(upsert.points()), ring);
      case RequestEnvelope call
          when call.ask() instanceof ReplicationRequest.Write ask
              && ask.write()
                  instanceof ShardWriteRequest.Moved(var resharding, var points, var lastDrop)
              && lastDrop == 0 ->
          request(call, ask, new UpdateOperation.MergePoints(points), resharding);
      case ShardResponse.Updated(var result) -> updated(result);
      default -> null;
    };
  }

  /**
   * Decodes an upsert, migrated points or a write response.
   *
   * @throws IllegalArgumentException if the message is malformed
   */
  static Object read(byte[] bytes) {
    try {
      return read(ByteBuffer.wrap(bytes), null);
    } catch (BufferUnderflowException | IndexOutOfBoundsException | OperationFormatException e) {
      throw new IllegalArgumentException("cannot decode a write message", e);
    }
  }

  private static Object read(ByteBuffer in, @Nullable ShardKey target) {
    return switch (in.get()) {
      case REQUEST -> request(in, null, Fencing.NONE, target);
      case RING_REQUEST, MOVED -> request(in, in.getLong(), Fencing.NONE, target);
      case FENCED, FENCED_MOVED -> fenced(in, target);
      case FALLBACK -> {
        if (target != null) {
          throw new IllegalArgumentException("a write message has two shard keys");
        }
        yield read(
            in,
            in.get() == SOME
                ? new ShardKey.Name(new ByteReader(in).text())
                : new ShardKey.Num(in.getLong()));
      }
      default -> updated(in);
    };
  }

  private static byte[] fallbackPrefix(ShardWriteRequest write) {
    return switch (write instanceof ShardWriteRequest.Points points ? points.target() : null) {
      case null -> new byte[0];
      case ShardKey.Num(var number) ->
          new ByteWriter().int8(FALLBACK).int8(NONE).int64(number).toBytes();
      case ShardKey.Name(var name) ->
          new ByteWriter().int8(FALLBACK).int8(SOME).text(name).toBytes();
    };
  }

  private static byte[] request(
      RequestEnvelope request,
      ReplicationRequest.Write ask,
      UpdateOperation operation,
      @Nullable Long ring) {
    var name = request.operation().getBytes(UTF_8);
    var prefix = fallbackPrefix(ask.write());
    return OperationCodec.bytes(
        HEAD_BYTES + prefix.length + name.length + OperationSizeEstimator.estimateBytes(operation),
        out -> {
          out.put(prefix);
          var fencing = Fencing.of(ask);
          if (!fencing.equals(Fencing.NONE)) {
            fencing.put(
                out.put(operation instanceof UpdateOperation.MergePoints ? FENCED_MOVED : FENCED));
          }
          if (ring == null) {
            out.put(REQUEST);
          } else {
            out.put(operation instanceof UpdateOperation.MergePoints ? MOVED : RING_REQUEST)
                .putLong(ring);
          }
          out.putLong(request.collection().getMostSignificantBits())
              .putLong(request.collection().getLeastSignificantBits())
              .putInt(request.shard())
              .putLong(request.limitMillis())
              .putInt(name.length)
              .put(name)
              .put(ask.await() ? SOME : NONE)
              .put((byte) ORDERINGS.indexOf(ask.ordering()));
          number(out, ask.timeoutMillis());
          out.putInt(0); // unused
          handover(out, ask.handover());
          OperationCodec.write(operation, Stamp.BEGINNING, 0, out);
        });
  }

  /** The epoch and the previous leader of a request's handover, and the id of its write. */
  private record Fencing(@Nullable Long epoch, @Nullable PeerId previous, @Nullable WriteId id) {
    static final Fencing NONE = new Fencing(null, null, null);

    static Fencing of(ReplicationRequest.Write ask) {
      var id = ask.write() instanceof ShardWriteRequest.Points points ? points.id() : null;
      var handover = ask.handover();
      return handover == null
          ? new Fencing(null, null, id)
          : new Fencing(handover.epoch(), handover.previous(), id);
    }

    void put(ByteBuffer out) {
      number(out, epoch);
      number(out, previous == null ? null : previous.value());
      out.put(id == null ? WriteCodec.NONE : SOME);
      if (id != null) {
        ReceiptCodec.putId(out, id);
      }
    }

    static Fencing read(ByteBuffer in) {
      var epoch = number(in);
      var previous = number(in);
      return new Fencing(
          epoch,
          previous == null ? null : new PeerId(previous),
          in.get() == SOME ? ReceiptCodec.readId(in) : null);
    }
  }

  private static RequestEnvelope fenced(ByteBuffer in, @Nullable ShardKey target) {
    var fencing = Fencing.read(in);
    return request(in, in.get() == REQUEST ? null : in.getLong(), fencing, target);
  }

  private static RequestEnvelope request(
      ByteBuffer in, @Nullable Long ring, Fencing fencing, @Nullable ShardKey target) {
    var collection = new UUID(in.getLong(), in.getLong());
    int shard = in.getInt();
    long limitMillis = in.getLong();
    var name = new ByteReader(in).text();
    boolean await = in.get() == SOME;
    var ordering = ORDERINGS.get(in.get());
    var timeoutMillis = number(in);
    in.getInt(); // unused
    var handover = handover(in, fencing);
    var write = shardWrite(OperationCodec.read(in).operation(), ring, fencing.id(), target);
    return new RequestEnvelope(
        collection,
        shard,
        name,
        limitMillis,
        new ReplicationRequest.Write(write, await, ordering, timeoutMillis, handover));
  }

  private static ShardWriteRequest shardWrite(
      UpdateOperation operation,
      @Nullable Long ring,
      @Nullable WriteId id,
      @Nullable ShardKey target) {
    if (operation instanceof UpdateOperation.Upsert(var points)) {
      return new ShardWriteRequest.Points(
          new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null),
          ring,
          id,
          target,
          false);
    }
    if (operation instanceof UpdateOperation.MergePoints(var points) && ring != null) {
      return new ShardWriteRequest.Moved(ring, points);
    }
    throw new IllegalArgumentException("unexpected operation in a write message");
  }

  private static byte[] updated(UpdateResult result) {
    var changed = result.changed();
    var out = ByteBuffer.allocate(2 + 1 + Long.BYTES + (changed == null ? 0 : Long.BYTES));
    out.put(UPDATED).put((byte) STATUSES.indexOf(result.status()));
    number(out, result.operationId());
    if (changed != null) {
      out.putLong(changed);
    }
    return out.array();
  }

  private static ShardResponse.Updated updated(ByteBuffer in) {
    var status = STATUSES.get(in.get());
    return new ShardResponse.Updated(
        new UpdateResult(number(in), status, in.hasRemaining() ? in.getLong() : null));
  }

  private static void number(ByteBuffer out, @Nullable Long number) {
    out.put(number == null ? NONE : SOME).putLong(number == null ? 0 : number);
  }

  private static @Nullable Long number(ByteBuffer in) {
    boolean some = in.get() == SOME;
    long number = in.getLong();
    return some ? number : null;
  }

  private static void handover(ByteBuffer out, @Nullable Handover handover) {
    out.put(handover == null ? NONE : SOME);
    if (handover != null) {
      out.putLong(handover.giver().value()).putLong(handover.endMillis());
    }
  }

  private static @Nullable Handover handover(ByteBuffer in, Fencing fencing) {
    return in.get() == NONE
        ? null
        : new Handover(new PeerId(in.getLong()), in.getLong(), fencing.epoch(), fencing.previous());
  }
}
