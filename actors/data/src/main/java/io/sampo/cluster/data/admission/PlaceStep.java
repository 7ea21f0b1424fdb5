package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateResult;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Charges a request's place to its tenant, which only the body tells: the shard keys that it
 * selects, and the values that a read asks of {@code is_tenant} fields. Tenants that share an API
 * key thus cannot take each other's places.
 */
public final class PlaceStep implements AdmissionStep {
  @Override
  public <R, T> CompletionStage<T> read(IncomingRead<R, T> read, Admission next) {
    var selected = new HashSet<Object>();
    addKeys(read.request(), selected);
    read.entry()
        .indexes()
        .forEach((field, schema) -> {
          if (Boolean.TRUE.equals(schema.params().isTenant())) {
            var path = JsonPath.of(field).each();
            read.stages().forEach(filter -> addValues(filter, path, selected));
          }
        });
    charge(read.options().context(), read.entry(), selected);
    return next.read(read);
  }

  @Override
  public CompletionStage<List<UpdateResult>> update(IncomingUpdate update, Admission next) {
    var selected = new HashSet<Object>();
    update.requests().forEach(request -> addKeys(request.shardKey(), selected));
    charge(update.options().context(), update.entry(), selected);
    return next.update(update);
  }

  private static void charge(RequestContext context, CollectionEntry entry, Set<?> selected) {
    var place = context.place();
    place.moveTo(place.holder().selecting(entry.name(), selected));
  }

  private static void addKeys(PointRead<?> request, Set<Object> selected) {
    switch (request) {
      case PointRead.Retrieve retrieve -> addKeys(retrieve.shardKey(), selected);
      case PointRead.Scroll scroll -> addKeys(scroll.shardKey(), selected);
      case PointRead.Count count -> addKeys(count.shardKey(), selected);
      case FacetRequest facet -> addKeys(facet.shardKey(), selected);
      case MatrixRequest matrix -> addKeys(matrix.shardKey(), selected);
      case PointRead.Search<?> search ->
          search.queries().forEach(query -> addKeys(query.shardKey(), selected));
    }
  }

  private static void addKeys(@Nullable ShardKeySelector selector, Set<Object> selected) {
    if (selector != null) {
      selected.addAll(selector.keys());
    }
  }

  private static void addValues(Filter filter, JsonPath path, Set<Object> selected) {
    addValues(filter.must(), path, selected);
    addValues(filter.should(), path, selected);
  }

  private static void addValues(
      @Nullable List<Condition> conditions, JsonPath path, Set<Object> selected) {
    if (conditions == null) {
      return;
    }
    for (var condition : conditions) {
      if (condition instanceof Condition.Sub(var inner)) {
        addValues(inner, path, selected);
      } else if (condition instanceof Condition.Field field
          && field.match() != null
          && field.key().each().equals(path)) {
        selected.add(field.match());
      }
    }
  }
}
