package io.sampo.cluster.data.remote.codec;

import io.sampo.cluster.data.feed.FeedPeer;
import io.sampo.cluster.data.remote.codec.ShardResponse.Amount;
import io.sampo.cluster.data.remote.codec.ShardResponse.Digested;
import io.sampo.cluster.data.remote.codec.ShardResponse.Downloaded;
import io.sampo.cluster.data.remote.codec.ShardResponse.Facets;
import io.sampo.cluster.data.remote.codec.ShardResponse.Flag;
import io.sampo.cluster.data.remote.codec.ShardResponse.Hits;
import io.sampo.cluster.data.remote.codec.ShardResponse.Ids;
import io.sampo.cluster.data.remote.codec.ShardResponse.Manifest;
import io.sampo.cluster.data.remote.codec.ShardResponse.Records;
import io.sampo.cluster.data.remote.codec.ShardResponse.States;
import io.sampo.cluster.data.remote.codec.ShardResponse.Stats;
import io.sampo.cluster.data.remote.codec.ShardResponse.Updated;
import io.sampo.cluster.data.remote.codec.ShardResponse.Versions;
import io.sampo.cluster.data.remote.codec.ShardResponse.Visible;
import io.sampo.cluster.data.routing.replica.ReplicaStatusAndCounts;
import io.sampo.cluster.data.routing.write.PointsMovedException;
import io.sampo.shard.codec.ReceiptCodec;
import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.Receipts;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import io.sampo.transfer.files.FileTransferProgress;
import io.sampo.transfer.model.StepResult;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The mapping between the typed result of a request and its response on the wire. */
public final class ShardResponseMapper<R> {
  static final ShardResponseMapper<List<ScoredPoint>> HITS =
      of(Hits.class, Hits::new, Hits::points);
  static final ShardResponseMapper<List<PointRecord>> RECORDS =
      of(Records.class, Records::new, Records::points);
  static final ShardResponseMapper<List<FacetHit>> FACETS =
      of(Facets.class, Facets::new, Facets::values);
  static final ShardResponseMapper<Long> COUNT = of(Amount.class, Amount::new, Amount::value);
  static final ShardResponseMapper<List<PointId>> IDS = of(Ids.class, Ids::new, Ids::ids);
  static final ShardResponseMapper<List<ReplicatedPoint>> STATES =
      of(States.class, States::new, States::points);
  static final ShardResponseMapper<Digest> DIGEST =
      of(Digested.class, Digested::new, Digested::digest);
  static final ShardResponseMapper<ReplicaStatusAndCounts> STATS =
      of(Stats.class, Stats::new, Stats::figures);
  static final ShardResponseMapper<WriteVisibilityWatermark> VISIBILITY =
      of(Visible.class, Visible::new, Visible::visibility);
  static final ShardResponseMapper<UpdateResult> UPDATE =
      of(Updated.class, Updated::new, Updated::result);
  static final ShardResponseMapper<byte[]> MANIFEST =
      of(Manifest.class, Manifest::new, Manifest::manifest);

  @SuppressWarnings("NullAway") // null is the only value of Void
  static final ShardResponseMapper<Void> ACK = of(Flag.class, _ -> new Flag(true), _ -> null);

  static final ShardResponseMapper<StepResult> STEP =
      of(Flag.class, step -> new Flag(step == StepResult.DONE), flag -> step(flag.all()));
  static final ShardResponseMapper<StepResult> PULL =
      of(
          Flag.class,
          pull -> new Flag(pull == StepResult.DONE),
          flag -> flag.all() ? StepResult.DONE : StepResult.WAL_TRUNCATED);
  static final ShardResponseMapper<ReplicaClient.ReplicaVersion> VERSIONS =
      of(
          Versions.class,
          held ->
              new Versions(
                  VersionVectorCodec.write(held.versionVector()), held.latestHlt(), held.index()),
          wire ->
              new ReplicaClient.ReplicaVersion(
                  VersionVectorCodec.read(wire.knowledge()), wire.latestHlt(), wire.index()));

  static final ShardResponseMapper<Receipts> RECEIPTS =
      of(
          ShardResponse.Receipts.class,
          receipts -> new ShardResponse.Receipts(ReceiptCodec.writeAll(receipts)),
          wire -> ReceiptCodec.readAll(wire.encoded()));
  static final ShardResponseMapper<Optional<FileTransferProgress>> PROGRESS =
      of(Downloaded.class, ShardResponseMapper::downloaded, ShardResponseMapper::progress);

  static final ShardResponseMapper<FeedPeer.Heads> HEADS =
      of(
          ShardResponse.Heads.class,
          ShardResponseMapper::encodeHeads,
          ShardResponseMapper::decodeHeads);

  static final ShardResponseMapper<FeedPeer.Points> VERSIONED_RECORDS =
      of(
          ShardResponse.VersionedRecords.class,
          read ->
              new ShardResponse.VersionedRecords(
                  read.points(), VersionVectorCodec.write(read.versions())),
          wire -> new FeedPeer.Points(wire.points(), VersionVectorCodec.read(wire.versions())));

  private final Function<R, ? extends ShardResponse> encoder;
  private final Function<ShardResponse, R> decoder;

  private ShardResponseMapper(
      Function<R, ? extends ShardResponse> encoder, Function<ShardResponse, R> decoder) {
    this.encoder = encoder;
    this.decoder = decoder;
  }

  @SuppressWarnings("unchecked") // `answering` checks each case; the reader of a Read casts
  static <R> ShardResponseMapper<R> forRequest(ShardRequest<R> request) {
    return (ShardResponseMapper<R>) select(request);
  }

  private static ShardResponseMapper<?> select(ShardRequest<?> request) {
    return switch (request) {
      case ReadRequest.Read(var read) -> select(read);
      case ReadRequest.Search r -> HITS.answering(r);
      case ReadRequest.States r -> STATES.answering(r);
      case ReadRequest.GetStats r -> STATS.answering(r);
      case ReadRequest.GetVisibility r -> VISIBILITY.answering(r);
      case ReadRequest.Metered r -> of(ShardResponse.Metered.class).answering(r);
      case ReplicationRequest.Write r -> UPDATE.answering(r);
      case ReplicationRequest.AwaitCatalog r -> ACK.answering(r);
      case ReplicationRequest.GetVersions r -> VERSIONS.answering(r);
      case ReplicationRequest.Fence r -> VERSIONS.answering(r);
      case ReplicationRequest.Withdraw r -> ACK.answering(r);
      case ReplicationRequest.GetReceipts r -> RECEIPTS.answering(r);
      case ReplicationRequest.ReadWal r -> of(ShardResponse.WalDelta.class).answering(r);
      case ReplicationRequest.Pull r -> PULL.answering(r);
      case ReplicationRequest.GetSchemaProgress r -> COUNT.answering(r);
      case ReplicationRequest.PointCopy r -> STEP.answering(r);
      case ReplicationRequest.PointJoin r -> STEP.answering(r);
      case TransferRequest.Step r -> STEP.answering(r);
      case TransferRequest.Merge r -> ACK.answering(r);
      case TransferRequest.Freeze r -> MANIFEST.answering(r);
      case TransferRequest.Release r -> ACK.answering(r);
      case TransferRequest.GetProgress r -> PROGRESS.answering(r);
      case FeedRequest.GetHeads r -> HEADS.answering(r);
      case FeedRequest.AwaitChange r -> ACK.answering(r);
      case FeedRequest.AwaitCommitted r -> ACK.answering(r);
      case FeedRequest.SearchHistory r -> of(ShardResponse.WalDelta.class).answering(r);
      case FeedRequest.ReadPoints r -> VERSIONED_RECORDS.answering(r);
      case FeedRequest.ReadStamps r -> STATES.answering(r);
    };
  }

  private static ShardResponseMapper<?> select(ShardReadRequest<?> read) {
    return switch (read) {
      case ShardReadRequest.Search _,
          ShardReadRequest.LoadContent _,
          ShardReadRequest.Sample _,
          ShardReadRequest.ByExamples _,
          ShardReadRequest.SearchText _,
          ShardReadRequest.EvaluateFormula _ ->
          HITS;
      case ShardReadRequest.Retrieve _,
          ShardReadRequest.Scroll _,
          ShardReadRequest.OrderedScrollRead _ ->
          RECORDS;
      case ShardReadRequest.Facet _ -> FACETS;
      case ShardReadRequest.Count _ -> COUNT;
      case ShardReadRequest.MatchingIds _ -> IDS;
      case ShardReadRequest.ReadPointStates _ -> STATES;
      case ShardReadRequest.ComputeDigest _ -> DIGEST;
    };
  }

  /** Returns true if the response is a list of scored points. */
  public boolean hasHits() {
    return equals(HITS);
  }

  /** Returns this mapper. A call compiles only if the request has the same result type. */
  ShardResponseMapper<R> answering(ShardRequest<R> request) {
    return this;
  }

  /** Returns a response type that passes the wire response to the caller without conversion. */
  private static <W extends ShardResponse> ShardResponseMapper<W> of(Class<W> wire) {
    return new ShardResponseMapper<>(Function.identity(), wire::cast);
  }

  private static <R, W extends ShardResponse> ShardResponseMapper<R> of(
      Class<W> wire, Function<R, W> encoder, Function<W, R> decoder) {
    return new ShardResponseMapper<>(encoder, decoder.compose(wire::cast));
  }

  /**
   * Converts the completion flag of a multi-step request to a step result: {@code DONE} if true,
   * otherwise {@code MORE}.
   */
  public static StepResult step(boolean done) {
    return done ? StepResult.DONE : StepResult.MORE;
  }

  ShardResponse encode(R result) {
    return encoder.apply(result);
  }

  /**
   * Returns the result in a response.
   *
   * @throws PointsMovedException if the peer reports that the points belong to another shard
   */
  public R decode(ShardResponse response) {
    if (response instanceof ShardResponse.Moved) {
      throw new PointsMovedException();
    }
    return decoder.apply(response);
  }

  private static ShardResponse.Heads encodeHeads(FeedPeer.Heads heads) {
    return new ShardResponse.Heads(
        heads.heads().stream()
            .map(head ->
                new ShardResponse.Heads.Head(
                    head.shard(),
                    head.inSync(),
                    VersionVectorCodec.write(head.versions()),
                    VersionVectorCodec.write(head.floor())))
            .toList(),
        heads.index());
  }

  private static FeedPeer.Heads decodeHeads(ShardResponse.Heads wire) {
    return new FeedPeer.Heads(
        wire.heads().stream()
            .map(head ->
                new FeedPeer.Head(
                    head.shard(),
                    head.inSync(),
                    VersionVectorCodec.read(head.versions()),
                    VersionVectorCodec.read(head.floor())))
            .toList(),
        wire.index());
  }

  private static Downloaded downloaded(Optional<FileTransferProgress> progress) {
    return progress
        .map(now ->
            new Downloaded(
                now.bytes(), now.ofBytes(), now.failures(), now.lastFailure().orElse(null)))
        .orElseGet(() -> new Downloaded(0, 0, 0, null));
  }

  private static Optional<FileTransferProgress> progress(Downloaded wire) {
    return wire.ofBytes() == 0 && wire.failures() == 0
        ? Optional.empty()
        : Optional.of(
            new FileTransferProgress(
                wire.bytes(),
                wire.ofBytes(),
                wire.failures(),
                Optional.ofNullable(wire.lastFailure())));
  }
}
