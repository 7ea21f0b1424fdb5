package io.sampo.storage.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.schema.FieldSchema.Stemmer;
import io.sampo.storage.schema.FieldSchema.Stopwords;
import io.sampo.storage.schema.FieldSchema.TextParams;
import io.sampo.storage.schema.FieldSchema.Tokenizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextAnalyzerTest {
  private static TextAnalyzer cut(
      Tokenizer tokenizer, @Nullable Long shortest, @Nullable Long longest) {
    return new TextAnalyzer(
        new TextParams(tokenizer, shortest, longest, null, null, null, null, null, null));
  }

  private static List<String> document(TextAnalyzer analysis, String text) {
    var tokens = new ArrayList<String>();
    analysis.document(text, (token, hasPosition) -> tokens.add(hasPosition ? token : "+" + token));
    return tokens;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "WORD | Don't stop, e-mail №5 Straße | don t stop e mail 5 straße",
        "WHITESPACE | Don't  stop,\te-mail | don't stop, e-mail",
        "MULTILINGUAL | 我爱北京天安门, café 3.14 | 我 爱 北京 天安门 cafe",
        "MULTILINGUAL | ภาษาไทยไม่มีช่องว่าง | ภาษา ไทย ไมม ชอง วาง",
        "CODE | XMLHttpRequest2 parse_json 1_000_000 3dModel sha256"
            + " | xml http request2 parse json 1000000 3dmodel sha256",
      })
  void tokenizesTexts(Tokenizer tokenizer, String text, String tokens) {
    assertThat(cut(tokenizer, null, null).query(text)).containsExactly(tokens.split(" "));
  }

  @Test
  void aDocumentHasTheSameTokensInUtf8() {
    var random = new Random(5);
    var pieces = "a|Z|09|The|dogs| | |-|_|'|\0|\177|\200|é|İ|Σ|ΑΣ|—|\u00A0|京|𝐀|😀".split("\\|");
    for (int round = 0; round < 2_000; round++) {
      var analysis =
          new TextAnalyzer(
              new TextParams(
                  round % 8 == 0 ? Tokenizer.PREFIX : Tokenizer.WORD,
                  random.nextLong(3),
                  random.nextLong(2, 12),
                  random.nextInt(8) > 0,
                  random.nextBoolean(),
                  null,
                  random.nextInt(8) > 0 ? null : new Stopwords(false, List.of(), List.of("the")),
                  random.nextInt(8) > 0 ? null : new Stemmer("snowball", "english"),
                  null));
      var text = new StringBuilder();
      random.ints(random.nextInt(30), 0, pieces.length).forEach(i -> text.append(pieces[i]));
      var tokens = new ArrayList<String>();

      analysis.utf8Document(
          text.toString(),
          (token, length, hasPosition) ->
              tokens.add((hasPosition ? "" : "+") + new String(token, 0, length, UTF_8)));

      assertThat(tokens).as("%s", text).isEqualTo(document(analysis, text.toString()));
    }
  }

  @Test
  void documentsAlsoHaveWordsOfCodeJoinedAndTheBeginningsOfWords() {
    assertThat(document(cut(Tokenizer.CODE, null, null), "getUserName(max_len)"))
        .containsExactly("get", "user", "name", "+getusername", "max", "len");
    assertThat(cut(Tokenizer.CODE, null, null).ranked("getUserName"))
        .containsExactly("get", "user", "name", "getusername");
    var prefixes = cut(Tokenizer.PREFIX, 2L, 4L);
    assertThat(prefixes.ranked("Hello")).containsExactly("hell");
    assertThat(document(prefixes, "Hello a")).containsExactly("he", "hel", "hell");
    assertThat(prefixes.query("Hello a he")).containsExactly("hell", "he");
  }

  @Test
  void aVeryLongWordIsIndexedAndFoundByABoundedSetOfPrefixes() {
    var prefixes = cut(Tokenizer.PREFIX, null, null);
    var word = "x".repeat(100_000);
    assertThat(document(prefixes, word)).hasSize(TextAnalyzer.MAX_PREFIX_LENGTH);
    assertThat(document(prefixes, word)).endsWith(prefixes.query(word).getFirst());
  }

  @Test
  void foldsThenLowersThenDropsThenStemsThenLooksAtTheLength() {
    var stopwords = new Stopwords(false, List.of("english"), List.of("Über"));
    var stemmer = new Stemmer("snowball", "english");
    var all =
        new TextAnalyzer(
            new TextParams(Tokenizer.WORD, 3L, 5L, null, true, null, stopwords, stemmer, null));
    assertThat(all.query("The ÉCOLES were running ÜBER running-boards uncommonly"))
        .containsExactly("ecol", "run", "uber", "run", "board");
    var asWritten =
        new TextAnalyzer(
            new TextParams(Tokenizer.WORD, null, null, false, null, null, stopwords, null, null));
    assertThat(asWritten.query("The the Über über")).containsExactly("The", "über");
  }
}
