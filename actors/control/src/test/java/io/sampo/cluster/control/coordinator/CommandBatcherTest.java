package io.sampo.cluster.control.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommand.Batch;
import io.sampo.cluster.control.catalog.CatalogCommand.OpenTransfer;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CommandBatcherTest {
  private final List<CatalogCommand> sent = new ArrayList<>();
  private final List<CompletableFuture<Boolean>> responses = new ArrayList<>();
  private final CommandBatcher batcher = new CommandBatcher(this::send);

  private CompletionStage<Boolean> send(CatalogCommand command) {
    sent.add(command);
    responses.add(new CompletableFuture<>());
    return responses.getLast();
  }

  private static OpenTransfer open(long number) {
    return new OpenTransfer(new UUID(0, 1), number);
  }

  private List<CompletableFuture<Boolean>> submit(int commands) {
    return IntStream.range(0, commands)
        .mapToObj(i -> batcher.submit(open(i)).toCompletableFuture())
        .toList();
  }

  @Test
  void commandsThatArriveDuringACommitShareTheNextOnes() {
    var results = submit(100);
    assertThat(sent).containsExactly(open(0));

    for (int i = 0; i < 3; i++) {
      assertThat(results.getLast()).isNotDone();
      responses.get(i).complete(true);
    }

    assertThat(sent.subList(1, sent.size()))
        .extracting(batch -> ((Batch) batch).commands().size())
        .containsExactly(64, 35);
    assertThat(results).allMatch(result -> result.getNow(false));
    submit(1);
    assertThat(sent).as("once it is idle again").hasSize(4);
  }

  @Test
  void eachCommandOfARejectedBatchGetsItsOwnOutcome() {
    var results = submit(3);
    var rejection = new RejectedException(new Rejection.BadRequest("busy"));
    responses.get(0).complete(true);

    responses.get(1).completeExceptionally(rejection);
    responses.get(2).completeExceptionally(rejection);
    responses.get(3).complete(true);

    assertThat(sent)
        .containsExactly(open(0), new Batch(List.of(open(1), open(2))), open(1), open(2));
    assertThat(results.get(1)).isCompletedExceptionally();
    assertThat(results.get(2)).isCompletedWithValue(true);
  }

  @Test
  void aTimeoutFailsTheWholeBatch() {
    var results = submit(3);
    responses.get(0).complete(true);

    responses
        .get(1)
        .completeExceptionally(new RejectedException(new Rejection.Internal("timeout")));

    assertThat(sent).hasSize(2);
    assertThat(results.subList(1, 3)).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void otherCommandsDoNotWait() {
    submit(1);
    var other = new CatalogCommand.SetKey("k", "1");

    batcher.submit(other);

    assertThat(sent).containsExactly(open(0), other);
  }
}
