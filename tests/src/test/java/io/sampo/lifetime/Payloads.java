package io.sampo.lifetime;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The fields of payloads, and the indexes that they can have. */
final class Payloads {
  static final String TAG = "tag";
  static final String NUMBER = "n";
  static final String TIME = "at";
  static final String NESTED = "meta";

  /** A point with this time expires under any limit of less than some decades. */
  static final String LONG_AGO = "2001-01-01T00:00:00Z";

  static final List<String> TAGS = List.of("Red fox", "red deer", "grey fox", "owl");
  static final int NUMBERS = 6;

  static final Map<String, List<String>> INDEXES =
      new TreeMap<>(
          Map.of(
              TAG,
              List.of(
                  "{'type':'keyword'}",
                  "{'type':'keyword','is_tenant':true,'on_disk':true}",
                  "{'type':'text','tokenizer':'word','lowercase':false}",
                  "{'type':'text','tokenizer':'prefix','lowercase':true}"),
              NUMBER,
              List.of(
                  "{'type':'integer','lookup':true,'range':false}",
                  "{'type':'integer','lookup':false,'range':true}",
                  "{'type':'integer','lookup':true,'range':true,'on_disk':true}",
                  "{'type':'float'}"),
              TIME,
              List.of("{'type':'datetime'}", "{'type':'keyword'}"),
              NESTED + ".x",
              List.of("{'type':'bool'}", "{'type':'uuid'}", "{'type':'geo'}")));

  private Payloads() {}

  static ObjectNode draw(Dice dice) {
    var all =
        Json.object(
            TAG,
            dice.pick(TAGS),
            NUMBER,
            dice.below(NUMBERS),
            TIME,
            dice.oneIn(3) ? LONG_AGO : "2999-01-01T00:00:00Z",
            NESTED,
            drawNested(dice));
    return all.retain(Json.names(all).stream().filter(_ -> !dice.oneIn(3)).toList());
  }

  static ObjectNode drawNested(Dice dice) {
    return dice.oneIn(2)
        ? Json.object("x", dice.oneIn(2))
        : Json.object("y", List.of(dice.below(1_000), "é"));
  }
}
