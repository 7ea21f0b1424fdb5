package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.read.ReadTenant;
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
    var selected = new HashSet<Object>(ReadTenant.selectedKeys(read.request()));
    long values = ReadTenant.hashValues(read.entry().indexes(), read.request());
    if (values != 0) {
      selected.add(values);
    }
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

  private static void addKeys(@Nullable ShardKeySelector selector, Set<Object> selected) {
    if (selector != null) {
      selected.addAll(selector.keys());
    }
  }
}
