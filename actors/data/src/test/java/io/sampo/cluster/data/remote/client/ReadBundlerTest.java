package io.sampo.cluster.data.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.remote.codec.BundleCodec;
import io.sampo.storage.shard.ReadRound;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReadBundlerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Message(
      long member, byte[] bytes, Duration timeout, CompletableFuture<byte[]> response) {
    int parts() {
      return BundleCodec.matches(bytes) ? BundleCodec.read(bytes).size() : 1;
    }
  }

  private final List<Message> sent = new ArrayList<>();
  private final ReadBundler bundler =
      new ReadBundler((member, bytes, timeout) -> {
        sent.add(new Message(member, bytes, timeout, new CompletableFuture<>()));
        return sent.getLast().response();
      });

  private CompletableFuture<byte[]> ask(long member, int request) {
    return bundler
        .ask(member, new byte[] {1, (byte) request}, 100, TIMEOUT.multipliedBy(request))
        .toCompletableFuture();
  }

  private List<Integer> partsPerMessage(int reads, int requestBytes, long responseBytes) {
    sent.clear();
    var _ =
        ReadRound.collect(() ->
            IntStream.range(0, reads)
                .mapToObj(_ -> bundler.ask(1, new byte[requestBytes], responseBytes, TIMEOUT))
                .toList());
    return sent.stream().map(Message::parts).toList();
  }

  @Test
  void eachPeerGetsOneMessageAndEachReadItsOwnResponse() {
    var responses = ReadRound.collect(() -> List.of(ask(1, 1), ask(2, 2), ask(1, 3)));

    assertThat(sent).map(Message::member).containsExactly(1L, 2L);
    assertThat(sent.getFirst().timeout()).isEqualTo(TIMEOUT.multipliedBy(3));
    assertThat(sent.getLast().bytes()).as("a single read").containsExactly(1, 2);
    sent.forEach(message -> message.response().complete(message.bytes()));
    assertThat(responses).map(response -> (int) response.join()[1]).containsExactly(1, 2, 3);
  }

  @Test
  void aLostMessageFailsItsReadsAndNoOthers() {
    var responses = ReadRound.collect(() -> List.of(ask(1, 1), ask(2, 2), ask(1, 3)));

    sent.getFirst().response().completeExceptionally(new IllegalStateException("closed"));

    assertThat(responses)
        .map(CompletableFuture::isCompletedExceptionally)
        .containsExactly(true, false, true);
  }

  @Test
  void anIncompleteResponseFailsAllReads() {
    var responses = ReadRound.collect(() -> List.of(ask(1, 1), ask(1, 2)));

    sent.getFirst().response().complete(BundleCodec.write(List.of(new byte[1])));

    assertThat(responses).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void aBundleIsBoundedInPartsAndBytes() {
    assertThat(partsPerMessage(130, 10, 10)).containsExactly(64, 64, 2);
    assertThat(partsPerMessage(5, ReadBundler.MAX_REQUEST_BYTES / 2, 10)).containsExactly(2, 2, 1);
    assertThat(partsPerMessage(4, 10, ReadBundler.MAX_RESPONSE_BYTES / 3)).containsExactly(3, 1);
    assertThat(partsPerMessage(2, 10, Long.MAX_VALUE)).containsExactly(1, 1);
  }
}
