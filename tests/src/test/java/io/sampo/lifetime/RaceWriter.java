package io.sampo.lifetime;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Draws the writes of one writer in a {@link Race}, which is the only one to change its points.
 * Repeating a write, also after a part of it, creates no further versions. Not thread-safe.
 */
final class RaceWriter {
  /** A request, and the versions that it creates in their order. */
  record Write(Route route, ObjectNode body, List<Version> versions) {}

  private static final int MAX_POINTS = 50;

  private final Dice dice;
  private final Versions versions;
  private final List<Integer> ids;

  RaceWriter(Dice dice, Versions versions, List<Integer> ids) {
    this.dice = dice;
    this.versions = versions;
    this.ids = ids;
  }

  static int drawStamp(Dice dice) {
    return dice.between(1, 999_999_999);
  }

  Write draw() {
    var own = ids.stream().map(versions::latest).toList();
    var absent = own.stream().filter(one -> !one.exists()).map(Version::id).toList();
    if (absent.size() > ids.size() / 3) {
      return upsert(absent);
    }
    var some = dice.some(own.stream().filter(Version::exists).toList(), MAX_POINTS);
    return switch (dice.below(12)) {
      case 0, 1, 2 -> delete(some);
      case 3 -> setPayload(some);
      case 4 -> updateVectors(some);
      case 5 -> deleteVectors(some.subList(0, Math.min(3, some.size())));
      case 6 -> batch(delete(some), upsert(idsOf(some)));
      case 7 -> {
        var first = setPayload(some);
        yield batch(first, updateVectors(first.versions()));
      }
      default -> upsert(dice.some(ids, MAX_POINTS));
    };
  }

  Write upsert(List<Integer> points) {
    var next = points.stream().map(id -> Version.of(id, drawStamp(dice))).toList();
    return new Write(
        Route.UPSERT, Json.object("points", next.stream().map(Version::json).toList()), next);
  }

  private Write delete(List<Version> points) {
    var next = points.stream().map(one -> Version.absent(one.id())).toList();
    return new Write(Route.DELETE, select(points), next);
  }

  private Write setPayload(List<Version> points) {
    int stamp = drawStamp(dice);
    var next = points.stream().map(one -> one.withPayload(stamp)).toList();
    var route = dice.oneIn(2) ? Route.SET_PAYLOAD : Route.OVERWRITE_PAYLOAD;
    return new Write(route, select(points).set("payload", next.getFirst().payload()), next);
  }

  private Write updateVectors(List<Version> points) {
    var spaces = dice.some(List.of(Space.values()), Space.values().length);
    var body = Json.object();
    var next = new ArrayList<Version>();
    for (var point : points) {
      int stamp = drawStamp(dice);
      var named =
          body.withArrayProperty("points").addObject().put("id", point.id()).putObject("vector");
      var changed = point;
      for (var space : spaces) {
        named.set(space.json(), space.vector(stamp));
        changed = changed.withVector(space, stamp);
      }
      next.add(changed);
    }
    return new Write(Route.UPDATE_VECTORS, body, next);
  }

  /** Spares the dense vector, which a matrix needs. */
  private Write deleteVectors(List<Version> points) {
    var space = dice.pick(List.of(Space.SPARSE, Space.MULTI));
    var next = points.stream().map(one -> one.withVector(space, Version.NONE)).toList();
    return new Write(
        Route.DELETE_VECTORS, select(points).set("vector", Json.of(List.of(space.json()))), next);
  }

  private static Write batch(Write... writes) {
    var operations =
        Stream.of(writes).map(one -> Json.object(Update.nameInBatch(one.route()), one.body()));
    var next = Stream.of(writes).flatMap(one -> one.versions().stream()).toList();
    return new Write(Route.BATCH, Json.object("operations", operations.toList()), next);
  }

  private ObjectNode select(List<Version> points) {
    return dice.oneIn(4)
        ? Json.object("filter", Json.object("must", List.of(Json.object("has_id", idsOf(points)))))
        : Json.object("points", idsOf(points));
  }

  private static List<Integer> idsOf(List<Version> points) {
    return points.stream().map(Version::id).toList();
  }
}
