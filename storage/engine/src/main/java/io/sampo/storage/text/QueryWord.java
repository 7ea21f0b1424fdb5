package io.sampo.storage.text;

import java.util.List;

/**
 * One word of a text condition. A text has the word if it has all of its tokens, or all n-grams of
 * one of its spellings.
 *
 * @param tokens empty if only a spelling can match
 * @param spellings lists of {@link CharacterGrams}, none of them empty
 */
public record QueryWord(List<String> tokens, List<List<String>> spellings) {
  static QueryWord of(String token) {
    return new QueryWord(List.of(token), List.of());
  }
}
