package io.sampo.contract;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Bytes;
import io.sampo.harness.Json;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.commons.io.function.Uncheck;

/** Mutates valid request bodies into malformed ones, deterministically for a seed. */
final class BrokenBodies {
  private static final int DEEP = 20_000;
  private static final int LONG = 100_000;

  private final Random random;

  BrokenBodies(long seed) {
    this.random = new Random(seed);
  }

  /**
   * Returns a body that is invalid JSON or that no endpoint accepts, whatever the input object was.
   */
  byte[] broken(String object) {
    var bytes = object.strip().getBytes(StandardCharsets.UTF_8);
    int at = 1 + random.nextInt(bytes.length - 1);
    return switch (random.nextInt(8)) {
      case 0, 1, 2 -> Arrays.copyOf(bytes, at);
      case 3 -> inserted(bytes, at, (byte) 1);
      case 4 -> inserted(bytes, at, (byte) 0xFF);
      case 5 -> (object + object).getBytes(StandardCharsets.UTF_8);
      case 6 -> ("{\"x\":" + "[".repeat(DEEP)).getBytes(StandardCharsets.UTF_8);
      default ->
          List.of("42", "true", "\"text\"", "{]", "NaN")
              .get(random.nextInt(5))
              .getBytes(StandardCharsets.UTF_8);
    };
  }

  private static byte[] inserted(byte[] bytes, int at, byte wrong) {
    return Bytes.concat(
        Arrays.copyOf(bytes, at), new byte[] {wrong}, Arrays.copyOfRange(bytes, at, bytes.length));
  }

  /** Returns valid JSON with one value replaced. Some endpoints may accept it. */
  byte[] strange(String object) {
    var tree = Json.parse(object);
    var places = new ArrayList<Runnable>();
    collect(tree, places);
    if (!places.isEmpty()) {
      places.get(random.nextInt(places.size())).run();
    }
    return Uncheck.get(() -> Json.MAPPER.writeValueAsBytes(tree));
  }

  private void collect(JsonNode node, List<Runnable> places) {
    if (node instanceof ObjectNode object) {
      for (var member : object.properties()) {
        places.add(() -> object.set(member.getKey(), odd()));
        collect(member.getValue(), places);
      }
    } else if (node instanceof ArrayNode array) {
      for (int i = 0; i < array.size(); i++) {
        int place = i;
        places.add(() -> array.set(place, odd()));
        collect(array.get(i), places);
      }
    }
  }

  private JsonNode odd() {
    var make = JsonNodeFactory.instance;
    return switch (random.nextInt(14)) {
      case 0 -> make.nullNode();
      case 1 -> make.numberNode(-1);
      case 2 -> make.numberNode(0);
      case 3 -> make.numberNode(Long.MAX_VALUE);
      case 4 -> make.numberNode(new BigDecimal("1e400"));
      case 5 -> make.numberNode(0.5);
      case 6 -> make.booleanNode(true);
      case 7 -> make.textNode("");
      case 8 -> make.textNode("\u0000\uD800/..");
      case 9 -> make.textNode("x".repeat(LONG));
      case 10 -> make.arrayNode();
      case 11 -> make.objectNode();
      case 12 -> make.arrayNode().add(make.arrayNode().add(make.objectNode()));
      default -> make.numberNode(Integer.MAX_VALUE);
    };
  }
}
