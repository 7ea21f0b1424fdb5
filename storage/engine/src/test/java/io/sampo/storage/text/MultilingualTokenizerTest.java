package io.sampo.storage.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected tokens are those of Qdrant's engine, qdrant-edge-py 0.9. */
class MultilingualTokenizerTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Café cafe\u0301 Tiếng Việt | cafe cafe tieng viet",
        "İstanbul ıslak Straße Œuf Æon ø | istanbul ıslak straße oeuf aeon ø",
        "ＡＢＣ１２３，ﬁn x² №5 | abc123 fin x2 no5",
        "42 3.14 a1 snake_case camelCase | a1 snake case camelcase",
        "ΟΔΟΣ οδός | οδοσ οδοσ",
        "Ёж abcдом5 | е\u0308ж abc дом5",
        "الكتاب كـتاب مدرسة على مُحَمَّد ١٢٣ | ال كتاب كتاب مدرسه علي محمد",
        "ٱلأحوال کتاب\u200Cها | ال احوال کتاب ها",
        "שָׁלוֹם | שלום",
        "नमस्ते दुनिया। हिंदी | नमस्ते दुनिया हिंदी",
        "한국 | \u1112\u1161\u11AB\u1100\u116E\u11A8",
        "ガスです | ガス です",
      })
  void normalizesWordsAsQdrantDoes(String text, String expected) {
    var tokens = new ArrayList<String>();
    MultilingualTokenizer.cut(text, tokens::add);
    assertThat(tokens).containsExactly(expected.split(" "));
  }

  @Test
  void bm25KeepsTheTermsOfStoredVectors() {
    var bm25 = Bm25.of(Map.of("tokenizer", "multilingual"));
    int[] stored = Bm25.of(Map.of()).query("退 货 政策").indices();

    assertThat(bm25.document("退货政策").indices()).containsExactly(stored);
    assertThat(bm25.query("退货政策").indices()).containsExactly(stored);
  }

  @Test
  void bm25GivesAllSpellingsTheSameTerms() {
    var bm25 = Bm25.of(Map.of("tokenizer", "multilingual"));
    assertThat(bm25.document("Ｃａｆé İstanbul").indices())
        .containsExactly(Bm25.of(Map.of()).query("cafe istanbul").indices());
  }
}
