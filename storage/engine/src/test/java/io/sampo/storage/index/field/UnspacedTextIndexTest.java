package io.sampo.storage.index.field;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.FieldSchema.Params;
import io.sampo.storage.schema.FieldSchema.TextParams;
import io.sampo.storage.schema.FieldSchema.Tokenizer;
import io.sampo.storage.text.TextAnalyzer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the multilingual text index on scripts in which spaces do not delimit words. */
class UnspacedTextIndexTest {
  private static final JsonPath T = JsonPath.of("t");

  private static SegmentPayloadIndexes index(
      long minLength, FieldSchema.@Nullable Stopwords stopwords, List<String> texts) {
    return index(minLength, stopwords, true, texts);
  }

  private static SegmentPayloadIndexes index(
      long minLength,
      FieldSchema.@Nullable Stopwords stopwords,
      boolean hasPhrases,
      List<String> texts) {
    var text =
        new TextParams(
            Tokenizer.MULTILINGUAL, minLength, 20L, true, null, hasPhrases, stopwords, null, true);
    var params = new Params(null, null, null, null, null, null, null, null, text, null);
    var indexes = SegmentPayloadIndexes.empty();
    indexes.createOrThrow(
        T,
        new FieldSchema(FieldType.TEXT, true, params),
        texts.size(),
        row -> Payloads.encode(Map.of("t", texts.get(row))));
    return InMemoryIndexFiles.mapped(indexes);
  }

  private static int[] rows(SegmentPayloadIndexes indexes, Match match) {
    return Objects.requireNonNull(indexes.rows(Condition.Field.match("t", match), 1000)).toArray();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "退货 换货 超时 上传 二维码 保修期 账号 发货 运费 缓存 日志 客服 权限 点击 微信 包邮 在线 请假 退換貨",
        "返品 送料 配送料 パスワード ログイン スマホ アプリ 問い合わせ 届け 東京 領収書 ぶどう ﾒｰﾙ 見積 サブスク",
        "환불 배송 배송비 비밀번호 로그인 고객센터 주문 취소 책 에서 합니다 개인정보처리방침변경안내",
        "คืนเงิน สินค้า จัดส่ง รหัสผ่าน ล็อกอิน แอป อัปโหลด น้ำ รถ ข้าว ผัด ออนไลน์ บัญชี ใบเสร็จ",
        "ພາສາ ລາວ ເງິນ ភាសា ខ្មែរ ទឹក မြန်မာ ဘာသာ",
      })
  void findsEveryWordWhateverItsNeighbors(String vocabulary) {
    var words = List.of(vocabulary.split(" "));
    var random = new Random(1);
    var texts =
        Stream.generate(() ->
                random.ints(5, 0, words.size()).mapToObj(words::get).collect(Collectors.joining()))
            .limit(100)
            .toList();
    for (long minLength : new long[] {1, 2}) {
      var indexes = index(minLength, null, texts);
      var withoutPhrases = index(minLength, null, false, texts);
      for (var word : words) {
        int[] expected =
            IntStream.range(0, texts.size()).filter(row -> texts.get(row).contains(word)).toArray();
        for (var match :
            List.of(new Match.Text(word), new Match.TextAny(word), new Match.Phrase(word))) {
          assertThat(rows(indexes, match))
              .as("%s, minimum %d", match, minLength)
              .contains(expected);
        }
        assertThat(rows(withoutPhrases, new Match.Text(word)))
            .as("%s, minimum %d, without phrases", word, minLength)
            .contains(expected);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "退货, 七天内可以退货, 货物不退",
    "上传, 点击上传附件, 上海的传统",
    "退货政策, 政策允许退货, 隐私政策",
    "退货的政策, 退货政策, 隐私的政策",
    "iPhone退货, 退货的IPHONE, iPad退货",
    "送料, 配送料は無料です, 料理を送る",
    "환불 배송, 배송비는 환불됩니다, 배송이 불가한 환경",
    "ข้าว, ฉันชอบกินข้าวผัด, ข้างนอกหนาว",
  })
  void needsAllWordsOfTheQuery(String query, String with, String without) {
    assertThat(rows(index(2, null, List.of(with, without)), new Match.Text(query)))
        .containsExactly(0);
  }

  @Test
  void aPhraseNeedsItsWordsInOrder() {
    var indexes = index(2, null, List.of("VIP 배송비는", "배송비는 VIP", "连接超时了", "网络的政策", "政策网络"));

    assertThat(rows(indexes, new Match.Phrase("vip 배송"))).containsExactly(0);
    assertThat(rows(indexes, new Match.Phrase("连接超时"))).containsExactly(2);
    assertThat(rows(indexes, new Match.Phrase("超时连接"))).isEmpty();
    assertThat(rows(indexes, new Match.Phrase("网络政策"))).containsExactly(3);
  }

  @Test
  void storesNoChineseCharactersThatOnlyAPhraseCouldAskFor() {
    var analyzer =
        new TextAnalyzer(
            new TextParams(Tokenizer.MULTILINGUAL, 2L, 20L, true, null, null, null, null, null));
    var grams = new ArrayList<String>();

    analyzer.grams("可退货", false, (gram, _) -> grams.add(gram));

    assertThat(grams).containsExactly("#可退", "#退货");
  }

  @Test
  void stopwordsAndShortWordsMatchNothing() {
    var stopwords = new FieldSchema.Stopwords(false, List.of("chinese"), List.of("退货", "政策"));
    var indexes = index(2, stopwords, List.of("上传退货政策"));

    assertThat(rows(indexes, new Match.TextAny("退货 政策 传"))).isEmpty();
    assertThat(rows(indexes, new Match.Text("上传"))).containsExactly(0);
  }

  @Test
  void ranksAWordThatTheDictionaryLacks() {
    var postings =
        Objects.requireNonNull(index(2, null, List.of("政策", "退货政策：可以退货", "退货")).ranked(T, "退货"));
    var found = new ArrayList<List<Integer>>();

    postings.forEach(3, (row, times) -> found.add(List.of(row, times[0], postings.length(row))));

    assertThat(found).containsExactly(List.of(1, 2, 2), List.of(2, 1, 1));
  }
}
