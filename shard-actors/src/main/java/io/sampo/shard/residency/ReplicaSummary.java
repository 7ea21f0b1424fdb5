package io.sampo.shard.residency;

import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaPosition;
import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.OperationCodec;
import io.sampo.storage.shard.OptimizerReport;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import io.sampo.storage.shard.ShardComponentMemoryUsage.Kind;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardStats;
import io.sampo.storage.shard.ShardStats.Tombstones;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a peer knows of a closed replica. It is also stored beside the replica's files, so that a
 * start need not open them.
 *
 * @param lastOperation the sequence number of the last WAL event; a later one outdates the summary
 * @param earliestDatetimeMicros a lower bound of the datetimes by which the points expire
 * @param details the encoded info and statistics, which take a fraction of the heap in this form
 * @param encodedSchema the vectors and payload indexes
 * @param settings the {@link SettingsHash} of the configuration that the replica last had
 * @param tombstones none in a summary of 0.5.0 or earlier
 */
public record ReplicaSummary(
    long lastOperation,
    ReplicaPosition position,
    long earliestDatetimeMicros,
    ShardStatusAndSize size,
    byte[] details,
    byte[] encodedSchema,
    long settings,
    Tombstones tombstones) {

  /** A summary as it is stored, with the shard incarnation of the replica's files. */
  public record Stored(ReplicaSummary summary, long incarnation) {}

  private static final byte FORMAT = 3;
  private static final byte FORMAT_WITHOUT_TOMBSTONES = 2;

  static ReplicaSummary of(
      ReplicaFsmState state,
      long earliestDatetimeMicros,
      ShardInfo info,
      ShardStats stats,
      ShardSchema schema,
      long settings) {
    return new ReplicaSummary(
        state.lastOperation(),
        state.position(),
        earliestDatetimeMicros,
        info.summary(),
        ShardStatsCodec.write(info, stats.segments()),
        OperationCodec.toBytes(new UpdateOperation.SetSchema(schema), Stamp.BEGINNING, 0),
        settings,
        stats.tombstones());
  }

  public ShardSchema schema() {
    var logged = OperationCodec.read(ByteBuffer.wrap(encodedSchema));
    return ((UpdateOperation.SetSchema) logged.operation()).schema();
  }

  public ShardInfo info() {
    return ShardStatsCodec.read(details).info();
  }

  /** Returns the statistics without totals. */
  public ShardStats stats() {
    var segments = ShardStatsCodec.read(details).segments();
    var idle =
        segments.stream()
            .map(one -> new OptimizerReport.SegmentSize(one.number(), one.points()))
            .toList();
    return new ShardStats(
        0,
        ShardStats.Optimizations.NONE,
        segments,
        ShardStats.Usage.NONE,
        new OptimizerReport(List.of(), List.of(), List.of(), idle),
        tombstones);
  }

  /** Returns the disk usage. Indexes count towards the id tracker, and nothing is in memory. */
  public List<ShardComponentMemoryUsage> memoryUsage() {
    var parts = Stream.<ShardComponentMemoryUsage>builder();
    for (var segment : ShardStatsCodec.read(details).segments()) {
      long rest = segment.diskBytes() - segment.payloadBytes();
      parts.add(onDisk(Kind.PAYLOAD, "", segment.payloadBytes()));
      for (var named : segment.vectors().entrySet()) {
        var vectors = named.getValue();
        parts.add(
            onDisk(
                vectors.isSparse() ? Kind.SPARSE_VECTORS : Kind.VECTORS,
                named.getKey(),
                vectors.bytes()));
        rest -= vectors.bytes();
      }
      parts.add(onDisk(Kind.ID_TRACKER, "", Math.max(0, rest)));
    }
    parts.add(onDisk(Kind.ID_TRACKER, "", tombstones.diskBytes()));
    return ShardComponentMemoryUsage.sum(parts.build());
  }

  private static ShardComponentMemoryUsage onDisk(Kind kind, String name, long bytes) {
    return new ShardComponentMemoryUsage(
        kind, name, new ShardComponentMemoryUsage.Usage(bytes, 0, 0, 0));
  }

  public byte[] encode(ReplicaId id, long incarnation) {
    var out = ByteWriter.littleEndian();
    out.int32(0).int8(FORMAT).uuid(id.collection()).int64(incarnation);
    out.int64(lastOperation).int64(position.latestHlt());
    VersionVectorCodec.put(out, position.versionVector());
    out.int64(earliestDatetimeMicros);
    out.text(size.status().name());
    out.int64(size.points()).int64(size.bytes());
    out.int64(tombstones.count()).int64(tombstones.diskBytes());
    out.int64(settings).block(encodedSchema).raw(details);
    var bytes = out.toBytes();
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(checksum(bytes));
    return bytes;
  }

  /** Returns empty if the bytes are torn, of another format, or of another collection. */
  public static Optional<Stored> decode(ReplicaId id, byte[] bytes) {
    var in = ByteReader.littleEndian(bytes);
    if (bytes.length <= Integer.BYTES || in.int32() != checksum(bytes)) {
      return Optional.empty();
    }
    byte format = in.int8();
    if (format < FORMAT_WITHOUT_TOMBSTONES
        || format > FORMAT
        || !in.uuid().equals(id.collection())) {
      return Optional.empty();
    }
    long incarnation = in.int64();
    long lastOperation = in.int64();
    long latestHlt = in.int64();
    var position = new ReplicaPosition(VersionVectorCodec.read(in), latestHlt);
    long earliest = in.int64();
    var size =
        new ShardStatusAndSize(CollectionInfo.Status.valueOf(in.text()), in.int64(), in.int64());
    var tombstones =
        format > FORMAT_WITHOUT_TOMBSTONES
            ? new Tombstones(in.int64(), in.int64())
            : Tombstones.NONE;
    long settings = in.int64();
    var schema = in.block();
    var details = in.rest();
    return Optional.of(
        new Stored(
            new ReplicaSummary(
                lastOperation, position, earliest, size, details, schema, settings, tombstones),
            incarnation));
  }

  private static int checksum(byte[] bytes) {
    return Crc32c.of(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
  }
}
