package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.points.DistanceMatrix;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.PointId;
import java.io.IOException;
import java.util.List;

/** Writes the results of aggregations: groups, facets and distance matrices. */
final class AggregationResponseWriter {
  private AggregationResponseWriter() {}

  /** Closes the list of a group's hits, and writes the rest of the group. */
  static void endGroup(PointGroup group, JsonGenerator out) throws IOException {
    out.writeEndArray();
    out.writeFieldName("id");
    switch (group.id()) {
      case PointGroup.Id.Text(var value) -> out.writeString(value);
      case PointGroup.Id.Int(var value) -> out.writeNumber(value);
      case PointGroup.Id.Unsigned(var value) -> PointJsonWriter.unsigned(value, out);
    }
    var lookup = group.lookup();
    if (lookup != null) {
      out.writeFieldName("lookup");
      PointJsonWriter.record(lookup, out);
    }
    out.writeEndObject();
  }

  /** Writes a facet value and its point count. */
  static void facetHit(FacetHit hit, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeFieldName("value");
    switch (hit.value()) {
      case FacetValue.Text(var value) -> out.writeString(value);
      case FacetValue.Int(var value) -> out.writeNumber(value);
      case FacetValue.Bool(var value) -> out.writeBoolean(value);
    }
    out.writeNumberField("count", hit.count());
    out.writeEndObject();
  }

  /** Writes one distance with the ids of its two points. */
  static void pair(DistanceMatrix.Cell cell, List<PointId> ids, JsonGenerator out)
      throws IOException {
    out.writeStartObject();
    out.writeFieldName("a");
    PointJsonWriter.id(ids.get(cell.row()), out);
    out.writeFieldName("b");
    PointJsonWriter.id(ids.get(cell.column()), out);
    out.writeFieldName("score");
    PointJsonWriter.number(cell.score(), out);
    out.writeEndObject();
  }
}
