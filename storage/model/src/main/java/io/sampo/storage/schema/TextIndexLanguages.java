package io.sampo.storage.schema;

import java.util.Map;
import java.util.TreeMap;

/** The languages that text indexes support, as maps from name or code to name. */
public final class TextIndexLanguages {
  /** Languages with a stopword list. */
  public static final Map<String, String> STOPWORDS =
      byNameAndCode(
          "arabic ar, azerbaijani az, basque eu, bengali bn, catalan ca, chinese zh, danish da,"
              + " dutch nl, english en, finnish fi, french fr, german de, greek el, hebrew he,"
              + " hinglish hi-en, hungarian hu, indonesian id, italian it, japanese jp, kazakh kk,"
              + " nepali ne, norwegian no, portuguese pt, romanian ro, russian ru, slovene sl,"
              + " spanish es, swedish sv, tajik tg, turkish tr");

  /** Languages with a Snowball stemmer. */
  public static final Map<String, String> SNOWBALL =
      byNameAndCode(
          "arabic ar, armenian hy, danish da, dutch nl, english en, finnish fi, french fr,"
              + " german de, greek el, hungarian hu, italian it, norwegian no, portuguese pt,"
              + " romanian ro, russian ru, spanish es, swedish sv, tamil ta, turkish tr");

  private TextIndexLanguages() {}

  private static Map<String, String> byNameAndCode(String list) {
    var names = new TreeMap<String, String>();
    for (var entry : list.split(", ")) {
      var nameAndCode = entry.split(" ");
      names.put(nameAndCode[0], nameAndCode[0]);
      names.put(nameAndCode[1], nameAndCode[0]);
    }
    return Map.copyOf(names);
  }
}
