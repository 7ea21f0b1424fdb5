package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.places.Holder;
import io.sampo.cluster.api.places.RequestPlaces;
import io.sampo.cluster.api.places.TooBusyException;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.ShardingMethod;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the tenants of one collection and one API key share places, and readers that wait. */
@Timeout(240)
class PlacesTest {
  private static final ShardKey A = new ShardKey.Name("a");
  private static final ShardKey B = new ShardKey.Name("b");
  private static final List<TestNode> peers = new ArrayList<>();

  /** One open place, which no request gives back unless the node does it. */
  private final RequestPlaces places = new RequestPlaces(1);

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    TestNode.startAll(folder, 1, peers);
    peers.getFirst().create(1, null, ShardingMethod.CUSTOM);
    var collections = node().collections();
    for (var key : List.of(A, B)) {
      get(collections.createShardKey("c", new NewShardKey(key, 1, 1, null, null), null));
    }
    var params = new FieldSchema.Params(null, null, null, true, null, null, null, null, null, null);
    var schema = new FieldSchema(FieldSchema.FieldType.KEYWORD, true, params);
    get(
        collections.createFieldIndex(
            "c", JsonPath.of("owner"), schema, UpdateFixtures.WAIT.write()));
    var stream = CollectionDiff.ofMetadata(Map.of("sampo_changes", Map.of("retain_sec", 3600)));
    get(collections.update("c", stream, null));
  }

  @AfterAll
  static void stop() {
    peers.forEach(TestNode::close);
  }

  private static LocalNode node() {
    return peers.getFirst().node();
  }

  private RequestContext context() {
    var place = places.take(Holder.of(Grant.OPEN, "c"));
    return new RequestContext(
        Rights.ALL,
        RequestHeaders.NONE,
        Reservation.UNLIMITED,
        null,
        ProfileStep.NONE,
        null,
        place);
  }

  private static ShardKeySelector select(ShardKey key) {
    return new ShardKeySelector(List.of(key), null);
  }

  private CompletionStage<Long> count(@Nullable Filter filter, @Nullable ShardKeySelector keys) {
    var count = new PointRead.Count(filter, true, keys);
    return node().points().read("c", count, context().beginRead(null, null));
  }

  private static Filter matching(String field, String value) {
    return Filter.must(Condition.Field.match(field, new Condition.Match.Keyword(value)));
  }

  private static CompletionStage<?> upsert(ShardKey key, RequestContext context) {
    var point = new Point(PointId.num(1), Map.of(), Payloads.encode(Map.of()));
    var upsert =
        new UpdateRequest.Upsert(
            List.of(point), UpdateRequest.UpdateMode.UPSERT, null, select(key));
    var options = UpdateOptions.of(UpdateFixtures.WAIT.write(), context);
    return CompletableFuture.completedFuture(true)
        .thenCompose(_ -> node().points().update("c", upsert, options));
  }

  /** Starts at the head of a key's changes, or waits for those after {@code cursor}. */
  private CompletableFuture<ChangesApi.Page> changes(
      String name, ShardKey key, @Nullable String cursor) {
    var request =
        new ChangesApi.Request(
            cursor,
            ChangesApi.Start.NOW,
            null,
            Duration.ofDays(1),
            PayloadSelector.ALL,
            VectorSelector.NONE,
            cursor == null ? List.of(key) : null);
    var context = context();
    var page = node().parts.changes.read(name, request, context).toCompletableFuture();
    if (page.isCompletedExceptionally()) {
      context.place().close();
    }
    return page;
  }

  @Test
  void eachShardKeyHasItsOwnAccount() {
    get(count(null, select(A)));

    assertThatThrownBy(() -> get(count(null, select(A)))).isInstanceOf(TooBusyException.class);
    assertThatThrownBy(() -> get(upsert(A, context()))).hasCauseInstanceOf(TooBusyException.class);
    get(upsert(B, context()));
  }

  @Test
  void eachValueOfATenantFieldHasItsOwnAccount() {
    var ann = matching("owner", "ann");
    get(count(ann, null));

    assertThatThrownBy(() -> get(count(ann.and(matching("color", "red")), null)))
        .isInstanceOf(TooBusyException.class);
    assertThat(get(count(matching("owner", "bob"), null))).isZero();
  }

  @Test
  void readersWaitWithoutAPlaceForRequestsAndMakeRoomForAnotherTenant() {
    var ofA = get(changes("c", A, null)).cursor();
    var waiting = Stream.generate(() -> changes("c", A, ofA)).limit(1024).toList();
    assertThatThrownBy(() -> get(changes("c", A, ofA))).hasMessageContaining("too many requests");
    assertThat(waiting).noneMatch(CompletableFuture::isDone);

    var ofB = get(changes("c", B, null)).cursor();
    assertThat(get(waiting.getFirst()).changes()).isEmpty();

    var newcomer = changes("c", B, ofB);
    get(upsert(B, RequestContext.INTERNAL));
    assertThat(get(newcomer).changes()).hasSize(1);
    get(upsert(A, context()));
    assertThat(waiting.subList(1, 1024))
        .allSatisfy(reader -> assertThat(get(reader).changes()).hasSize(1))
        .anyMatch(reader -> get(reader).waited());
  }

  @Test
  void aReaderOfAnAliasGetsNoChangeAfterTheAliasHasMoved() {
    get(peers.getFirst().fork("other"));
    get(node().collections().changeAliases(List.of(new AliasAction.Create("c", "live")), null));
    var reader = changes("live", A, get(changes("live", A, null)).cursor());

    get(node().collections().changeAliases(List.of(new AliasAction.Create("other", "live")), null));
    get(upsert(A, RequestContext.INTERNAL));

    assertThatThrownBy(() -> get(reader)).hasMessageContaining("of an earlier collection");
  }
}
