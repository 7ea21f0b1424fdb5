package io.sampo.lifetime;

import static io.sampo.harness.Coverage.API;
import static io.sampo.harness.Coverage.assertCovered;
import static io.sampo.harness.Coverage.schema;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.Query;
import io.sampo.harness.Coverage;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.storage.schema.CollectionSetting;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fails if the API gains a way to change or read a collection that no step uses. */
class CoverageTest {

  /** Patterns of the routes that need no step, each with the reason. */
  private static final Map<String, String> EXEMPT_ROUTES =
      Map.of(
          "POST /collections/\\{}/changes|POST /(inference/describe|audit/logs)",
          "they read no current points",
          "POST /collections/\\{}/shards/\\{}/points.*",
          "they show one replica as it is, even if it is outdated or being filled",
          "\\w+ /(issues|quotas|logger|debugger|cluster/.*|backups/schedules/\\{}|snapshots.*)",
          "they concern the whole node or cluster, which the lives share",
          "\\w+ (/collections/\\{})?/standby.*",
          "they need a second cluster",
          "POST /collections/\\{}/shards/\\{}/snapshot/partial/.*",
          "they let a shard follow one of another server",
          "POST /collections/\\{}/shards/\\{}/(replicas/promote|salvage)",
          "they need a lost peer or damaged files, and give up acknowledged writes",
          "POST /collections/\\{}/shards/\\{}/cleanup",
          "it only waits for a resharding");

  private static final Map<String, String> EXEMPT_COMMANDS =
      Map.of(
          "(create|drop)_sharding_key",
          "they are other names for the routes of shard keys",
          "finish_migrating_points|commit_(read|write)_hash_ring|finish_resharding",
          "they only wait for a resharding",
          "(abort|restart)_transfer",
          "the transfer of a tiny shard ends first; `./dev sim replicas` has them");

  @Test
  void everyRouteHasAStep() {
    var described = Coverage.routes().keySet();
    var used = Arrays.stream(Route.values()).map(Route::template).toList();

    assertThat(described).containsAll(used);
    described.removeIf(route -> route.startsWith("GET "));
    assertCovered(described, used, EXEMPT_ROUTES);
  }

  @Test
  void everyKindOfReadRacesWrites() {
    var deck = Reads.deck(new Dice(1));
    var steps = deck.stream().map(card -> card.step().name()).toList();
    var queries =
        deck.stream().filter(card -> card.step() == ReadStep.QUERY).map(card -> card.kind().name());
    var reads = EnumSet.range(Route.RETRIEVE, Collections.max(List.of(Route.values())));

    assertCovered(kinds(PointRead.class), steps, Map.of());
    assertCovered(kinds(Query.class), queries.toList(), Map.of());
    assertThat(deck).map(card -> card.step().route).containsAll(reads);
  }

  /**
   * Returns the records of a sealed type, with {@code QueryBatchRequest} as {@code QUERY_BATCH}.
   */
  private static List<String> kinds(Class<?> type) {
    if (type.isSealed()) {
      return Stream.of(type.getPermittedSubclasses()).flatMap(one -> kinds(one).stream()).toList();
    }
    var name = type.getSimpleName().replaceAll("Request$", "").replaceAll("(?<=.)(?=[A-Z])", "_");
    return List.of(name.toUpperCase(Locale.ROOT));
  }

  @Test
  void everyCommandInABodyHasAStep() {
    var commands = Arrays.stream(Shards.Command.values()).map(Shards.Command::json).toList();
    assertCovered(
        Json.names(schema("ShardOperation").path("properties")), commands, EXEMPT_COMMANDS);
    assertCovered(
        Json.names(schema("Operations").at("/properties/operations/items/properties")),
        Update.ROUTES.stream().map(Update::nameInBatch).toList(),
        Map.of());
    var actions = new TreeSet<String>();
    schema("AliasChanges")
        .at("/properties/actions/items/anyOf")
        .forEach(action -> actions.addAll(Json.names(action.path("properties"))));
    assertCovered(
        actions, List.of(AccessSteps.CREATE, AccessSteps.RENAME, AccessSteps.DELETE), Map.of());
  }

  @Test
  void everyChangeableSettingHasAStep() {
    var described = new TreeSet<String>();
    addLeaves(schema("CollectionChange"), "", described);
    described.removeIf(path -> path.startsWith("/metadata"));
    CollectionSetting.all().forEach(setting -> described.add("/metadata/" + setting.key()));
    var changed = new TreeSet<String>();
    for (var setting : Setting.ALL) {
      setting.values().forEach(value -> addPaths(value, "/" + setting.path(), changed));
    }

    assertThat(described).contains("/vectors/*/hnsw_config/m", "/sparse_vectors/*/modifier");
    assertCovered(described, changed, Map.of());
  }

  @Test
  void everyDatatypeAndIndexTypeIsDrawn() {
    var dice = new Dice(1);
    var shapes = Stream.generate(() -> Shape.drawDense(dice)).limit(200).toList();
    var vector = schema("VectorParams").path("properties");
    assertCovered(
        words(vector.path("datatype")), shapes.stream().map(Shape::datatype).toList(), Map.of());
    assertCovered(
        words(vector.path("distance")), shapes.stream().map(Shape::distance).toList(), Map.of());
    var indexes = Payloads.INDEXES.values().stream().flatMap(List::stream).map(Json::quoted);
    assertCovered(
        words(schema("FieldType")),
        indexes.map(index -> index.path("type").asText()).toList(),
        Map.of());
  }

  private static void addLeaves(JsonNode schema, String path, Set<String> leaves) {
    if (schema.has("$ref")) {
      addLeaves(API.at(schema.path("$ref").asText().substring(1)), path, leaves);
    } else if (schema.has("anyOf")) {
      schema.path("anyOf").forEach(choice -> addLeaves(choice, path, leaves));
    } else if (schema.has("properties")) {
      schema
          .path("properties")
          .forEachEntry((name, of) -> addLeaves(of, path + "/" + name, leaves));
    } else if (schema.path("additionalProperties").isObject()) {
      addLeaves(schema.path("additionalProperties"), path + "/*", leaves);
    } else {
      leaves.add(path);
    }
  }

  private static void addPaths(JsonNode value, String path, Set<String> paths) {
    paths.add(path);
    value.properties().forEach(p -> addPaths(p.getValue(), path + "/" + p.getKey(), paths));
  }

  private static List<String> words(JsonNode schema) {
    return Json.elements(schema.path("enum")).stream().map(JsonNode::asText).toList();
  }
}
