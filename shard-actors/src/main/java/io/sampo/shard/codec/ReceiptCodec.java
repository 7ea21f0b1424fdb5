package io.sampo.shard.codec;

import io.sampo.runtime.ByteWriter;
import io.sampo.shard.model.Origin;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.RingSlice;
import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.model.WriteId;
import io.sampo.shard.model.WriteTag;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.operation.OperationCodec;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Binary codec for receipts and the tags that carry them, used on disk and between peers. */
public final class ReceiptCodec {

  /** An upper estimate of a receipt's size, unless its hash ring has many gaps. */
  public static final int RECEIPT_BYTES = 128;

  /** The top byte of a tag's count of receipts holds the code of its origin, or 0. */
  private static final int ORIGIN_SHIFT = 24;

  /** The bit of that byte which shows that the tag's time follows. */
  private static final int HAS_TIME = 1 << 31;

  /** The bit which shows that the version of the vectors follows. */
  private static final int HAS_VECTOR_VERSION = 1 << 30;

  private static final byte ABSENT = 0;
  private static final byte NUMBER = 1;
  private static final byte UUID_ID = 2;

  private ReceiptCodec() {}

  public static byte[] write(List<Receipt> receipts) {
    return OperationCodec.bytes(
        (long) RECEIPT_BYTES * receipts.size(),
        out -> putEach(out.order(ByteOrder.LITTLE_ENDIAN).putInt(receipts.size()), receipts));
  }

  public static List<Receipt> read(byte[] bytes) {
    var in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    return readEach(in, in.getInt());
  }

  /** Appends the stamps of any conditions, where {@link #read} and release 0.6.0 ignore them. */
  public static byte[] writeAll(Receipts receipts) {
    var out = ByteWriter.littleEndian().raw(write(receipts.toList()));
    for (var stamp : receipts.conditions()) {
      out.int64(stamp.peer().value()).int32(stamp.clock()).int64(stamp.tick()).int64(stamp.hlt());
    }
    return out.toBytes();
  }

  public static Receipts readAll(byte[] bytes) {
    var in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    var receipts = readEach(in, in.getInt());
    var conditions = new ArrayList<Stamp>();
    while (in.hasRemaining()) {
      conditions.add(new Stamp(new PeerId(in.getLong()), in.getInt(), in.getLong(), in.getLong()));
    }
    return Receipts.NONE.with(receipts).withConditions(conditions);
  }

  public static void putTag(ByteBuffer out, WriteTag tag) {
    var origin = tag.origin();
    int head = tag.receipts().size() | (origin == null ? 0 : origin.code() << ORIGIN_SHIFT);
    head |=
        (tag.millis() == 0 ? 0 : HAS_TIME) | (tag.vectorVersion() == 0 ? 0 : HAS_VECTOR_VERSION);
    out.putLong(tag.epoch()).putInt(head);
    if (tag.millis() != 0) {
      out.putLong(tag.millis());
    }
    if (tag.vectorVersion() != 0) {
      out.putLong(tag.vectorVersion());
    }
    putEach(out, tag.receipts());
  }

  public static WriteTag readTag(ByteBuffer in) {
    long epoch = in.getLong();
    int head = in.getInt();
    long millis = (head & HAS_TIME) == 0 ? 0 : in.getLong();
    long vectorVersion = (head & HAS_VECTOR_VERSION) == 0 ? 0 : in.getLong();
    head &= ~(HAS_TIME | HAS_VECTOR_VERSION);
    int origin = head >>> ORIGIN_SHIFT;
    return new WriteTag(
        epoch,
        readEach(in, head - (origin << ORIGIN_SHIFT)),
        origin == 0 ? null : Origin.ofCode(origin),
        millis,
        vectorVersion);
  }

  private static void putEach(ByteBuffer out, List<Receipt> receipts) {
    for (var receipt : receipts) {
      putId(out, receipt.id());
      putNumber(out, receipt.effect().changed());
      putPoint(out, receipt.effect().firstChanged());
      putPoint(out, receipt.effect().missing());
      out.putLong(receipt.millis());
    }
  }

  private static List<Receipt> readEach(ByteBuffer in, int count) {
    var receipts = new ArrayList<Receipt>();
    for (int left = count; left > 0; left--) {
      receipts.add(
          new Receipt(
              readId(in),
              new WriteEffect(readNumber(in), readPoint(in), readPoint(in)),
              in.getLong()));
    }
    return receipts;
  }

  public static void putId(ByteBuffer out, WriteId id) {
    var request = id.request();
    out.putLong(request.origin()).putLong(request.number()).putLong(request.finishedBelow());
    putNumber(out, request.fingerprint());
    out.putInt(id.chunk()).putInt(id.scope().size());
    for (var slice : id.scope()) {
      out.putInt(slice.shard()).putInt(slice.runs().size());
      slice.runs().forEach(out::putInt);
    }
  }

  public static WriteId readId(ByteBuffer in) {
    var request = new RequestId(in.getLong(), in.getLong(), in.getLong(), readNumber(in));
    int chunk = in.getInt();
    var scope = new ArrayList<RingSlice>(1);
    for (int slices = in.getInt(); slices > 0; slices--) {
      int shard = in.getInt();
      var runs = new ArrayList<Integer>(2);
      for (int left = in.getInt(); left > 0; left--) {
        runs.add(in.getInt());
      }
      scope.add(new RingSlice(shard, runs));
    }
    return new WriteId(request, scope, chunk);
  }

  private static void putNumber(ByteBuffer out, @Nullable Long number) {
    if (number == null) {
      out.put(ABSENT);
    } else {
      out.put(NUMBER).putLong(number);
    }
  }

  private static @Nullable Long readNumber(ByteBuffer in) {
    return in.get() == ABSENT ? null : in.getLong();
  }

  private static void putPoint(ByteBuffer out, @Nullable PointId id) {
    switch (id) {
      case null -> out.put(ABSENT);
      case PointId.Num(var value) -> out.put(NUMBER).putLong(value);
      case PointId.Uuid(var high, var low) -> out.put(UUID_ID).putLong(high).putLong(low);
    }
  }

  private static @Nullable PointId readPoint(ByteBuffer in) {
    byte kind = in.get();
    if (kind == ABSENT) {
      return null;
    }
    return kind == NUMBER
        ? PointId.num(in.getLong())
        : new PointId.Uuid(in.getLong(), in.getLong());
  }
}
