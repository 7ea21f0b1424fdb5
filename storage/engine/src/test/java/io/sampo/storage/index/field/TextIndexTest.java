package io.sampo.storage.index.field;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.FieldSchema.Params;
import io.sampo.storage.schema.FieldSchema.TextParams;
import io.sampo.storage.schema.FieldSchema.Tokenizer;
import io.sampo.storage.text.TextAnalyzer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

class TextIndexTest {
  private static final JsonPath T = JsonPath.of("t");
  private static final List<Payload> ROWS =
      List.of(
          Payloads.encode(Map.of("t", "Red fox, red dog")),
          Payloads.encode(Map.of("t", List.of("blue fox", "dog red"))),
          Payload.EMPTY,
          Payloads.encode(Map.of("t", List.of("green", 5))),
          Payloads.encode(Map.of("t", 7)),
          Payloads.encode(Map.of("t", "!")));

  private static FieldSchema schema(boolean phrases) {
    var text = new TextParams(null, null, null, null, null, phrases, null, null, null);
    return new FieldSchema(
        FieldType.TEXT,
        true,
        new Params(null, null, null, null, null, null, null, null, text, null));
  }

  private static SegmentPayloadIndexes indexes(FieldSchema schema) {
    var indexes = SegmentPayloadIndexes.empty();
    indexes.create(T, schema, ROWS.size(), ROWS::get);
    return indexes;
  }

  private static int[] rows(SegmentPayloadIndexes indexes, Match match) {
    return Objects.requireNonNull(indexes.rows(Condition.Field.match("t", match), ROWS.size()))
        .toArray();
  }

  private static void check(SegmentPayloadIndexes indexes) {
    assertThat(rows(indexes, new Match.Text("FOX red"))).containsExactly(0, 1);
    assertThat(rows(indexes, new Match.Text("fox cat"))).isEmpty();
    assertThat(rows(indexes, new Match.Text("?"))).isEmpty();
    assertThat(rows(indexes, new Match.TextAny("cat green blue"))).containsExactly(1, 3);
    assertThat(rows(indexes, new Match.Phrase("red dog"))).containsExactly(0);
    assertThat(rows(indexes, new Match.Phrase("fox dog"))).as("over two texts").isEmpty();
    assertThat(rows(indexes, new Match.Phrase(""))).isEmpty();
    assertThat(indexes.pointsWithValue(T, RoaringBitmap.bitmapOfRange(0, 100))).isEqualTo(4);
  }

  @Test
  void findsWordsAndPhrases() {
    check(indexes(schema(true)));
    assertThat(rows(indexes(schema(false)), new Match.Phrase("red dog"))).isEmpty();
  }

  @Test
  void findsAPhraseAtAnyPositionOfALongText() {
    int rows = 300;
    var indexes = SegmentPayloadIndexes.empty();
    indexes.create(
        T,
        schema(true),
        rows,
        row -> Payloads.encode(Map.of("t", "red ".repeat(row) + "fox dog red")));
    assertThat(indexes.rows(Condition.Field.match("t", new Match.Phrase("red fox dog")), rows))
        .isEqualTo(RoaringBitmap.bitmapOfRange(1, rows));
  }

  @Test
  void aJoinedNameOfCodeIsAPhraseOfItsOwn() {
    var text = new TextParams(Tokenizer.CODE, null, null, null, null, true, null, null, null);
    var params = new Params(null, null, null, null, null, null, null, null, text, null);
    var indexes = SegmentPayloadIndexes.empty();
    var payload = Payloads.encode(Map.of("t", "HashMap::new"));
    indexes.create(T, new FieldSchema(FieldType.TEXT, true, params), 1, _ -> payload);
    assertThat(rows(indexes, new Match.Phrase("hashmap"))).containsExactly(0);
    assertThat(rows(indexes, new Match.Phrase("map new"))).containsExactly(0);
    assertThat(rows(indexes, new Match.Phrase("hashmap new"))).isEmpty();
  }

  @Test
  void isReadAgainWhereTextsHaveTheSameTokens() {
    var indexes = indexes(schema(true));
    check(InMemoryIndexFiles.mapped(indexes));
    var file = InMemoryIndexFiles.write(indexes, T, schema(true));
    assertThat(FieldIndexFormat.matches(file, T, schema(true))).isTrue();
    assertThat(FieldIndexFormat.matches(file, T, schema(false))).isFalse();
  }

  @Test
  void aMultilingualIndexWithoutNormalizedTokensIsNotReadAgain() {
    var text =
        new TextParams(Tokenizer.MULTILINGUAL, null, null, null, null, true, null, null, null);
    assertThat(TextAnalyzer.fingerprint(text)).isNotEqualTo(text.toString());
  }
}
