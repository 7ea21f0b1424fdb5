package io.sampo.fault;

import io.sampo.fault.RecordedWrite.Kind;
import io.sampo.harness.Request;
import java.util.Set;
import java.util.stream.Collectors;

/** A write that is yet to be sent. Its fields are those of {@link RecordedWrite}. */
record PointWrite(Kind kind, Set<Long> points, long value, long expected) {
  PointWrite {
    points = Set.copyOf(points);
  }

  RecordedWrite recorded(long begin, long end, RecordedWrite.ObservedOutcome heard, String where) {
    return new RecordedWrite(kind, value, expected, points, begin, end, heard, where);
  }

  /** Returns the request, with the given query string. */
  Request request(String collection, String options) {
    record Call(String method, String path, String members) {}
    var byId = "'points': " + ids();
    var byFilter = "'filter': " + filter();
    var call =
        switch (kind) {
          case UPSERT -> new Call("PUT", "", upserted());
          case INSERT -> new Call("PUT", "", upserted() + ", 'update_mode': 'insert_only'");
          case UPSERT_IF ->
              new Call(
                  "PUT",
                  "",
                  upserted() + ", 'update_mode': 'update_only', 'update_filter': " + filter());
          case OVERWRITE -> new Call("PUT", "/payload", payload("o") + ", " + byId);
          case SET_A -> new Call("POST", "/payload", payload("a") + ", " + byId);
          case SET_B -> new Call("POST", "/payload", payload("b") + ", " + byId);
          case SET_N -> new Call("POST", "/payload", payload("n") + ", " + byId);
          case SET_N_IF -> new Call("POST", "/payload", payload("n") + ", " + byFilter);
          case DELETE -> new Call("POST", "/delete", byId);
          case DELETE_IF -> new Call("POST", "/delete", byFilter);
        };
    var target = "/collections/%s/points%s?%s".formatted(collection, call.path(), options);
    return Request.of(call.method(), target, "{" + call.members() + "}");
  }

  private String ids() {
    return points.stream().sorted().toList().toString();
  }

  private String filter() {
    return "{'must': [{'has_id': %s}, {'key': 'n', 'match': {'value': %d}}]}"
        .formatted(ids(), expected);
  }

  private String payload(String key) {
    return "'payload': {'%s': %d}".formatted(key, value);
  }

  private String upserted() {
    return points.stream()
        .sorted()
        .map(id ->
            "{'id': %d, 'vector': %s, %s}"
                .formatted(id, ExpectedPoint.vectorOf(value), payload("n")))
        .collect(Collectors.joining(", ", "'points': [", "]"));
  }
}
