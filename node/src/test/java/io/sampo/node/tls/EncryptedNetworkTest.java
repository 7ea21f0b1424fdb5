package io.sampo.node.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.NetworkSettings;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.cluster.wire.PeerTlsEngineFactory;
import io.sampo.node.network.TestCertificates;
import io.sampo.storage.io.ImmutableFileOperations;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the peer network over TLS on loopback. */
class EncryptedNetworkTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final long OTHER = 2;
  private static final String HOST = "127.0.0.1";

  /** Body sizes below and above those of a TLS record, a frame and a socket buffer. */
  private static final int[] BODY_BYTES = {
    0, 1, 16_000, 17_000, 512 << 10, 5 << 20, 0, 1, 16_000, 17_000, 512 << 10
  };

  @TempDir Path folder = Path.of(".");

  private static PeerNetwork peer(long id, Optional<PeerTlsEngineFactory> tls) {
    var network =
        PeerNetwork.start(
            new NetworkSettings(
                new PeerAddress(HOST, 0), HOST, 0, PATIENCE, tls, PeerAuthenticationPolicy.NONE),
            PATIENCE,
            System::nanoTime);
    network.identify(new UUID(1, 2), id);
    return network;
  }

  @Test
  void bodiesOfAllSizesArriveAsTheyAreAlsoAllAtOnce() throws Exception {
    var tls = tls();
    try (var one = peer(1, tls);
        var other = peer(OTHER, tls)) {
      one.suggestAddress(OTHER, other.address());
      other.onRequest(PeerRpcService.PROPOSE, CompletableFuture::completedFuture);
      var random = new Random(1);
      var bodies = new ArrayList<byte[]>();
      var responses = new ArrayList<CompletableFuture<byte[]>>();
      for (int bytes : BODY_BYTES) {
        var body = new byte[bytes];
        random.nextBytes(body);
        bodies.add(body);
        responses.add(one.ask(OTHER, PeerRpcService.PROPOSE, body, PATIENCE).toCompletableFuture());
      }
      for (int i = 0; i < bodies.size(); i++) {
        assertThat(responses.get(i).get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
            .isEqualTo(bodies.get(i));
      }
    }
  }

  private Optional<PeerTlsEngineFactory> tls() throws Exception {
    var files = TestCertificates.authority("ca").issue("peer", "EC").write(folder);
    return Optional.of(
        new TlsEngineFactory(files.reloadedAfter(Optional.empty()), System::nanoTime));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void chunksOfAMappedFileComeIntoTheBuffersThatWereGiven(boolean encrypted) throws Exception {
    var content = new byte[1 << 20];
    new Random(1).nextBytes(content);
    var file =
        ImmutableFileOperations.map(Files.write(folder.resolve("file"), content), content.length);
    var tls = encrypted ? tls() : Optional.<PeerTlsEngineFactory>empty();
    int[] lengths = {1 << 20, 0, 1, 1 << 20, 17_000, 1 << 20, 1 << 20, 300_000};
    try (var one = peer(1, tls);
        var other = peer(OTHER, tls)) {
      one.suggestAddress(OTHER, other.address());
      // This service allows chunk-sized frames, and slow responses without heartbeats.
      other.onFileRequest(
          PeerRpcService.RAFT,
          which ->
              CompletableFuture.completedFuture(file.asSlice(0, lengths[which[0]]).asByteBuffer()));

      var places = new ArrayList<ByteBuffer>();
      var responses = new ArrayList<CompletionStage<ByteBuffer>>();
      for (int i = 0; i < lengths.length; i++) {
        places.add(ByteBuffer.allocateDirect(content.length));
        responses.add(
            one.askInto(
                places.getLast(), OTHER, PeerRpcService.RAFT, new byte[] {(byte) i}, PATIENCE));
      }
      for (int i = 0; i < lengths.length; i++) {
        assertThat(responses.get(i).toCompletableFuture().get())
            .isEqualTo(ByteBuffer.wrap(content, 0, lengths[i]))
            .isEqualTo(places.get(i).slice(0, lengths[i]));
      }
    }
  }
}
