package io.sampo.cluster.control.coordinator;

import static io.sampo.cluster.raft.FakeGroup.following;
import static io.sampo.cluster.raft.FakeGroup.leading;
import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.CommandOutcome;
import io.sampo.cluster.control.coordinator.Coordinator.Response;
import io.sampo.cluster.control.job.ClockedScheduler;
import io.sampo.cluster.raft.FakeGroup;
import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MetadataCommandClientTest {
  private static final PeerId SELF = new PeerId(1);
  private static final Instant NOW = Instant.ofEpochSecond(1_000_000);
  private static final CatalogCommand COMMAND = new CatalogCommand.SetKey("k", "1");
  private static final Response DONE = new Response(new CommandOutcome(true, null), 0);

  private final FakeGroup group = new FakeGroup(leading(member(1)));
  private final Catalog catalog = new Catalog(CatalogState.EMPTY, SystemScheduler.INSTANCE);
  private final List<CoordinatorRequest> asked = new CopyOnWriteArrayList<>();

  /** The coordinator's scripted responses, in order. The last one is repeated. */
  private final Queue<Supplier<CompletionStage<Response>>> responses = new ArrayDeque<>();

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicLong ids = new AtomicLong();

  /** How far each read of the fake clock advances it, so that real waits last only milliseconds. */
  private Duration perLook = Duration.ZERO;

  private final MetadataCommandClient commands =
      new MetadataCommandClient(
          group,
          (request, _) -> {
            asked.add(request);
            var next = responses.size() > 1 ? responses.remove() : responses.peek();
            return next == null ? noResponse() : next.get();
          },
          ProtocolVersionCheck.alone(),
          catalog,
          SELF,
          InstantSource.fixed(NOW),
          () -> new UUID(7, ids.incrementAndGet()),
          new ClockedScheduler(() -> nanos.addAndGet(perLook.toNanos())));

  private static CompletionStage<Response> noResponse() {
    return CompletableFuture.failedFuture(new java.util.concurrent.TimeoutException("no answer"));
  }

  private static CompletionStage<Response> respond(Response response) {
    return CompletableFuture.completedFuture(response);
  }

  private boolean execute() {
    return commands.execute(COMMAND, null).toCompletableFuture().join();
  }

  private void assertRejected(String text) {
    assertThatThrownBy(this::execute)
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(
            RejectedException.class, e -> assertThat(e.rejection().text()).isEqualTo(text));
  }

  @Test
  void whatTheCoordinatorDidIsTheResponse() {
    responses.add(() -> respond(DONE));
    assertThat(execute()).isTrue();
    responses.clear();
    responses.add(() -> respond(new Response(new CommandOutcome(false, null), 0)));
    assertThat(execute()).isFalse();

    assertThat(asked).extracting(CoordinatorRequest::command).containsOnly(COMMAND);
    assertThat(asked).extracting(CoordinatorRequest::origin).containsOnly(SELF);
    assertThat(asked).extracting(CoordinatorRequest::deadline).containsOnly(NOW.plusSeconds(10));
    assertThat(asked.getFirst().id()).isNotEqualTo(asked.getLast().id());
  }

  @Test
  void aCallerCanAllowLessTime() {
    responses.add(() -> respond(DONE));
    commands.execute(COMMAND, Duration.ofSeconds(3)).toCompletableFuture().join();
    assertThat(asked.getFirst().deadline()).isEqualTo(NOW.plusSeconds(3));
  }

  @Test
  void withoutALeaderNobodyIsAskedAndTheTextSaysWhy() {
    perLook = Duration.ofSeconds(1);
    group.see(() -> following(member(1), Optional.empty()));

    assertRejected(
        "Service internal error: Failed to propose operation: leader is not established within"
            + " 10s. Start a majority of the peers. If they are lost for good, start a survivor"
            + " with --reinit and without --bootstrap");
    assertThat(asked).isEmpty();
  }

  @Test
  void aTimeoutAfterSendingReportsAnUnknownOutcome() {
    perLook = Duration.ofSeconds(1);

    assertRejected(
        "Service internal error: Waiting for consensus operation commit failed. Timeout set at: 10"
            + " seconds. The outcome is unknown: the change may still take effect");
    assertThat(asked).isNotEmpty();
  }

  @Test
  void aRepeatedRequestHasTheSameIdAndDeadline() {
    responses.addAll(
        List.of(
            MetadataCommandClientTest::noResponse,
            MetadataCommandClientTest::noResponse,
            () -> respond(DONE)));

    assertThat(execute()).isTrue();

    assertThat(asked).hasSize(3);
    assertThat(new HashSet<>(asked.stream().map(CoordinatorRequest::id).toList())).hasSize(1);
    assertThat(new HashSet<>(asked.stream().map(CoordinatorRequest::deadline).toList())).hasSize(1);
  }

  @Test
  void aChangeSucceedsAlthoughEveryResponseIsLate() {
    perLook = Duration.ofSeconds(1);
    responses.add(() -> {
      var events = List.<CatalogEvent>of(new CatalogEvent.KeySet(1, "k", "1"));
      var change = new CatalogChange(asked.getFirst().id(), events, new CommandOutcome(true, null));
      catalog.publish(CatalogStateMachine.evolve(CatalogState.EMPTY, change));
      return noResponse();
    });

    assertThat(execute()).isTrue();
    assertThat(asked).hasSize(1);
  }

  @Test
  void aLeaderThatIsFoundMeanwhileIsEnough() {
    var looks = new AtomicLong();
    group.see(() ->
        looks.incrementAndGet() < 3
            ? following(member(1), Optional.empty())
            : following(member(1), Optional.of(member(2)), member(2)));
    responses.add(() -> respond(DONE));

    assertThat(execute()).isTrue();
  }

  @Test
  void aRejectionIsPassedOn() {
    responses.add(() ->
        respond(new Response(new CommandOutcome(false, Rejection.NotFound.collection("c")), 0)));
    assertRejected("Not found: Collection `c` doesn't exist!");
  }

  @Test
  void theResponseWaitsForThisPeersOwnCatalog() {
    responses.add(() -> respond(new Response(new CommandOutcome(true, null), 1)));
    var result = commands.execute(COMMAND, null).toCompletableFuture();
    assertThat(result).isNotDone();

    catalog.publish(
        CatalogStateMachine.evolve(CatalogState.EMPTY, new CatalogEvent.KeySet(1, "k", "1")));

    assertThat(result.join()).isTrue();
  }

  @Test
  void whatThisPeerDoesNotSeeInTimeIsDoneAllTheSame() {
    responses.add(() -> respond(new Response(new CommandOutcome(true, null), 1)));
    // two clock reads before the request is sent use up the timeout
    perLook = Duration.ofSeconds(4);

    assertRejected(
        "Service internal error: Waiting for consensus operation commit failed. Timeout set at: 10"
            + " seconds. It is done, and this peer has not seen it yet");
  }
}
