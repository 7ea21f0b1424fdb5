package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.FieldSchema.Params;
import io.sampo.storage.schema.FieldSchema.TextParams;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardTextSearchRequest;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests BM25 ranking. The expected scores are Qdrant's for the same texts. */
class Bm25SearchTest {
  private static final JsonPath T = JsonPath.of("t");

  @TempDir Path folder;
  private EngineHarness rig;

  @BeforeEach
  void fill() {
    rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT));
    index(true);
    var texts = List.of("red fox", "red red dog", "blue fox", "green cat", "red cat fox", "");
    for (int i = 0; i < texts.size(); i++) {
      put(i + 1, texts.get(i));
    }
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private void index(boolean scoring) {
    var text = new TextParams(null, null, null, null, null, null, null, null, scoring);
    var params = new Params(null, null, null, null, null, null, null, null, text, null);
    rig.apply(
        new UpdateOperation.CreateFieldIndex(T, new FieldSchema(FieldType.TEXT, true, params)));
  }

  private void put(long id, String text) {
    var payload = Payloads.encode(Map.of("t", text));
    rig.apply(new UpdateOperation.Upsert(List.of(new Point(PointId.num(id), Map.of(), payload))));
  }

  private Map<PointId, Float> ranked(String text, Filter filter, Filter corpus) {
    return ranked(new ShardTextSearchRequest(T, text, 1.2f, 0.75f, filter, corpus, null, 10));
  }

  private Map<PointId, Float> ranked(ShardTextSearchRequest search) {
    var scores = new LinkedHashMap<PointId, Float>();
    rig.engine()
        .view()
        .readSync(new ShardReadRequest.SearchText(search), EngineHarness.LATE)
        .forEach(hit -> scores.put(hit.id(), hit.score()));
    return scores;
  }

  private static void are(Map<PointId, Float> scores, Map<Integer, Float> expected) {
    assertThat(scores).hasSameSizeAs(expected);
    expected.forEach(
        (id, score) -> assertThat(scores.get(PointId.num(id))).isCloseTo(score, within(1e-5f)));
  }

  @Test
  void ranksByRareWords() {
    var all = Map.of(1, 1.15687f, 5, 0.97797f, 2, 0.69243f, 3, 0.57844f);
    var found = ranked("Red fox!", Filter.ALL, Filter.ALL);
    are(found, all);
    assertThat(found.keySet()).startsWith(PointId.num(1), PointId.num(5), PointId.num(2));

    var foxes = Filter.must(Condition.Field.match("t", new Match.Text("fox")));
    are(ranked("red fox", foxes, Filter.ALL), Map.of(1, 1.15687f, 5, 0.97797f, 3, 0.57844f));
    assertThat(ranked("", Filter.ALL, Filter.ALL)).isEmpty();
    assertThat(ranked("unicorn", Filter.ALL, Filter.ALL)).isEmpty();
  }

  @Test
  void pointsThatAreGoneOrChangedCountNoMore() {
    put(7, "red red red fox fox");
    put(7, "");
    put(8, "fox");
    rig.apply(new UpdateOperation.DeletePoints(List.of(PointId.num(8))));
    are(
        ranked("red fox", Filter.ALL, Filter.ALL),
        Map.of(1, 1.15687f, 5, 0.97797f, 2, 0.69243f, 3, 0.57844f));
  }

  @Test
  void anEmptyCorpusMakesAllWordsEquallyRare() {
    var nothing = Filter.must(new Condition.HasId(Set.of()));
    are(ranked("cat", Filter.ALL, nothing), Map.of(4, 0.693147f, 5, 0.693147f));
  }

  @Test
  void withoutSaturationOnlyTheWordsCount() {
    are(
        ranked(
            new ShardTextSearchRequest(T, "red fox", 0, 0.75f, Filter.ALL, Filter.ALL, null, 10)),
        Map.of(1, 1.077994f, 5, 1.077994f, 2, 0.538997f, 3, 0.538997f));
  }

  @Test
  void rejectsAFieldThatCannotRank() {
    index(false);
    assertThatThrownBy(() -> ranked("red", Filter.ALL, Filter.ALL))
        .hasMessageContaining("The text index on `t` does not score");
    rig.apply(new UpdateOperation.DeleteFieldIndex(T));
    assertThatThrownBy(() -> ranked("red", Filter.ALL, Filter.ALL))
        .hasMessageContaining("BM25 requires a text index on field t");
  }

  @Test
  void aPointIsAsGoodAsItsBestElement() {
    var text = new TextParams(null, null, null, null, null, null, null, null, true);
    var params = new Params(null, null, null, null, null, null, null, null, text, "o[]");
    var field = JsonPath.of("o[].t");
    rig.apply(
        new UpdateOperation.CreateFieldIndex(field, new FieldSchema(FieldType.TEXT, true, params)));
    putElements(1, "red shoe", "blue shoe shoe");
    putElements(2, "red hat");
    putElements(5, List.of("green coat", "red coat"));
    putElements(8, "blue hat", "red coat");
    putElements(9, "shoe shoe", "shoe");
    var shoes =
        new ShardTextSearchRequest(field, "shoe", 1.2f, 0.75f, Filter.ALL, Filter.ALL, null, 10);
    are(ranked(shoes), Map.of(9, 0.98382f, 1, 0.87139f));
  }

  private void putElements(long id, Object... texts) {
    var elements = Stream.of(texts).map(text -> Map.of("t", text)).toList();
    var payload = Payloads.encode(Map.of("o", elements));
    rig.apply(new UpdateOperation.Upsert(List.of(new Point(PointId.num(id), Map.of(), payload))));
  }
}
