package io.sampo.storage.filter;

import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.CborPredicate;
import io.sampo.storage.payload.SequenceSearch;
import io.sampo.storage.schema.FieldSchema.TextParams;
import io.sampo.storage.text.TextAnalyzer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;

/**
 * Text match predicates for fields without a text index. They compare lowercase words, per value. A
 * query without words matches nothing.
 */
final class TextPredicates {
  private static final TextAnalyzer ANALYSIS = new TextAnalyzer(TextParams.UNSET);

  private TextPredicates() {}

  static CborPredicate all(String text) {
    var wanted = new HashSet<>(ANALYSIS.query(text));
    return test(wanted.isEmpty(), words -> new HashSet<>(words).containsAll(wanted));
  }

  static CborPredicate any(String text) {
    var wanted = new HashSet<>(ANALYSIS.query(text));
    return test(wanted.isEmpty(), words -> words.stream().anyMatch(wanted::contains));
  }

  static CborPredicate phrase(String text) {
    var wanted = ANALYSIS.query(text);
    var ids = new HashMap<String, Integer>();
    wanted.forEach(word -> ids.putIfAbsent(word, ids.size()));
    var search = new SequenceSearch(wanted.stream().mapToInt(ids::get).toArray());
    return test(
        wanted.isEmpty(),
        words -> {
          int matched = 0;
          for (int i = 0; i < words.size() && matched < search.length(); i++) {
            matched = search.advance(matched, ids.getOrDefault(words.get(i), -1));
          }
          return matched == search.length();
        });
  }

  private static CborPredicate test(boolean isVain, Predicate<List<String>> words) {
    return (bytes, at) ->
        !isVain && Cbor.isString(bytes, at) && words.test(ANALYSIS.query(Cbor.string(bytes, at)));
  }
}
