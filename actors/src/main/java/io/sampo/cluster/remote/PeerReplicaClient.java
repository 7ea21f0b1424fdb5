package io.sampo.cluster.remote;

import io.sampo.cluster.metadata.Metadata;
import io.sampo.cluster.remote.CopyCodec.Result;
import io.sampo.cluster.telemetry.ReplicaCalls;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.shard.actor.VersionVectorBytes;
import io.sampo.shard.model.Missing;
import io.sampo.shard.model.ReplicaEvent.OperationTaken;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.port.Copy;
import io.sampo.shard.port.OutdatedException;
import io.sampo.shard.port.Progress;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RefusedException;
import io.sampo.transfer.model.StepResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The replication client: sends operations to replicas on other peers and fetches missing ones. */
public final class PeerReplicaClient implements ReplicaClient {
  private final PeerCopies copies;
  private final PeerQuestions questions;
  private final LongSupplier catalogIndex;
  private final PeerId self;
  private final ReplicaCalls calls;

  /**
   * Creates a client that uses the peer network.
   *
   * @param executor encodes large batches
   * @param calls records the outcome of each call
   */
  public PeerReplicaClient(
      PeerNetwork network, Metadata metadata, PeerId self, Executor executor, ReplicaCalls calls) {
    this(
        new NetworkCopies(network, metadata, executor),
        new PeerReplicas(network, metadata, calls),
        () -> metadata.catalog().state().index(),
        self,
        calls);
  }

  /**
   * Creates a client with custom transports, for simulations.
   *
   * @param catalogIndex the catalog index that this peer has applied
   */
  PeerReplicaClient(
      PeerCopies copies,
      PeerQuestions questions,
      LongSupplier catalogIndex,
      PeerId self,
      ReplicaCalls calls) {
    this.copies = copies;
    this.questions = questions;
    this.catalogIndex = catalogIndex;
    this.self = self;
    this.calls = calls;
  }

  @Override
  public List<List<Copy>> send(
      List<PeerId> peers,
      ReplicaId replica,
      List<OperationTaken> operations,
      boolean await,
      Duration limit) {
    if (peers.isEmpty()) {
      return operations.stream().map(_ -> List.<Copy>of()).toList();
    }
    var batch = new CopyCodec.Batch(replica, self, catalogIndex.getAsLong(), await, operations);
    var way = copies.send(batch, limit);
    List<List<Copy>> sent = new ArrayList<>();
    operations.forEach(_ -> sent.add(new ArrayList<>()));
    for (var peer : peers) {
      var running = calls.update(peer, replica);
      var results = way.apply(peer);
      var logged = results.logged();
      var applied = results.applied();
      logged.whenComplete(
          (all, failure) ->
              running.end(
                  failure == null && all.stream().allMatch(result -> result.refusal().isEmpty())));
      for (int i = 0; i < operations.size(); i++) {
        sent.get(i).add(new Copy(peer, new Progress(result(logged, i), result(applied, i))));
      }
    }
    return sent.stream().map(List::copyOf).toList();
  }

  @Override
  public CompletionStage<Offer> missing(
      PeerId peer, ReplicaId replica, VersionVector known, long mostBytes, Duration limit) {
    var question =
        new ReplicationRequest.ReadWal(self.value(), VersionVectorBytes.write(known), mostBytes);
    return questions
        .ask(peer, replica, question, "Catching up", limit)
        .thenApply(PeerReplicaClient::offer);
  }

  private static Offer offer(ShardResponse.WalDelta offered) {
    var batch = offered.parcel();
    var missing =
        batch == null
            ? new Missing.GivenUp()
            : new Missing.Operations(CopyCodec.batch(batch).operations(), offered.more());
    return new Offer(missing, Optional.ofNullable(offered.yours()));
  }

  @Override
  public CompletionStage<Holding> holding(PeerId peer, ReplicaId replica, Duration limit) {
    return questions.ask(peer, replica, new ReplicationRequest.GetVersions(), "Transfer", limit);
  }

  @Override
  public CompletionStage<Boolean> bringUp(PeerId peer, ReplicaId replica, Duration limit) {
    return questions
        .ask(peer, replica, new ReplicationRequest.Pull(self.value()), "Catching up", limit)
        .thenApply(StepResult.DONE::equals);
  }

  @Override
  public CompletionStage<Boolean> join(
      PeerId peer, ReplicaId replica, long number, Duration limit) {
    return questions
        .ask(
            peer,
            replica,
            new ReplicationRequest.PointJoin(self.value(), number),
            "Transfer",
            limit)
        .thenApply(StepResult.DONE::equals);
  }

  @Override
  public CompletionStage<Boolean> clean(PeerId peer, ReplicaId replica, Duration limit) {
    return questions
        .ask(peer, replica, new TransferRequest.Clean(), "Resharding", limit)
        .thenApply(StepResult.DONE::equals);
  }

  @Override
  public CompletionStage<Page> page(
      PeerId peer, ReplicaId replica, @Nullable PointId after, int most, Duration limit) {
    return questions
        .ask(peer, replica, new ReadRequest.States(after, most), "Transfer", limit)
        .thenApply(Page::new);
  }

  private static CompletionStage<Long> result(CompletionStage<List<Result>> results, int at) {
    return results.thenApply(
        all -> {
          var result = all.get(at);
          if (result.isOutdated()) {
            throw new OutdatedException(result.refusal().orElseThrow());
          }
          if (result.refusal().isPresent()) {
            throw new RefusedException(result.refusal().get());
          }
          return result.operation();
        });
  }
}
