package io.sampo.cluster.remote;

import io.sampo.cluster.transfer.FrozenReplicas;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.Service;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.segment.IncomingShard.Piece;
import io.sampo.transfer.files.FileClient;
import io.sampo.transfer.files.FileProgress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Files of replicas over the network between peers. A piece is asked for by the number of its
 * transfer, its offset, its length and its name, all big-endian, and travels as it is.
 */
public final class PeerFiles implements FileClient {
  private static final int HEAD_BYTES = 2 * Long.BYTES + Integer.BYTES;

  private final PeerReplicas peers;

  public PeerFiles(PeerReplicas peers) {
    this.peers = peers;
  }

  /** Begins to answer other peers. */
  public static void serve(PeerNetwork network, FrozenReplicas frozen, Executor executor) {
    network.onFileQuestion(
        Service.FILE,
        body ->
            CompletableFuture.supplyAsync(
                () -> {
                  var question = ByteBuffer.wrap(body);
                  return frozen.read(question.getLong(), piece(question));
                },
                executor));
  }

  @Override
  public CompletionStage<byte[]> freeze(
      PeerId peer, ReplicaId replica, long transfer, Duration limit) {
    return peers
        .ask(peer, replica, new ShardQuestion.Freeze(transfer), "Transfer", limit)
        .thenApply(answer -> ((ShardAnswer.Frozen) answer).manifest());
  }

  @Override
  public CompletionStage<Void> release(
      PeerId peer, ReplicaId replica, long transfer, Duration limit) {
    return peers
        .ask(peer, replica, new ShardQuestion.Release(transfer), "Backup", limit)
        .thenApply(_ -> null);
  }

  @Override
  public CompletionStage<Optional<FileProgress>> progress(
      PeerId peer, ReplicaId replica, Duration limit) {
    return peers
        .ask(peer, replica, new ShardQuestion.FilesHere(), "Info", limit)
        .thenApply(
            answer -> {
              var come = (ShardAnswer.Come) answer;
              return Optional.of(
                      new FileProgress(
                          come.bytes(),
                          come.ofBytes(),
                          come.failures(),
                          Optional.ofNullable(come.lastFailure())))
                  .filter(progress -> progress.ofBytes() > 0 || progress.failures() > 0);
            });
  }

  static ShardAnswer.Come answer(Optional<FileProgress> progress) {
    return progress
        .map(
            come ->
                new ShardAnswer.Come(
                    come.bytes(), come.ofBytes(), come.failures(), come.lastFailure().orElse(null)))
        .orElseGet(() -> new ShardAnswer.Come(0, 0, 0, null));
  }

  @Override
  public CompletionStage<ByteBuffer> read(
      PeerId peer, long transfer, Piece piece, ByteBuffer place, Duration limit) {
    return peers.askInto(place, peer, question(transfer, piece), limit);
  }

  static byte[] question(long transfer, Piece piece) {
    var name = piece.file().getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(HEAD_BYTES + name.length)
        .putLong(transfer)
        .putLong(piece.offsetBytes())
        .putInt(piece.lengthBytes())
        .put(name)
        .array();
  }

  /** Reads what stands behind the transfer's number. */
  static Piece piece(ByteBuffer question) {
    long offsetBytes = question.getLong();
    int lengthBytes = question.getInt();
    var name = StandardCharsets.UTF_8.decode(question).toString();
    return new Piece(name, offsetBytes, lengthBytes);
  }
}
