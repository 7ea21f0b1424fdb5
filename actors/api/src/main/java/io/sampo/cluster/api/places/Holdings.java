package io.sampo.cluster.api.places;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Counts the places that each collection, client and tenant holds. Not thread-safe. */
public final class Holdings {
  private record Tenant(@Nullable String collection, long tenant) {}

  private final Map<@Nullable String, Integer> collections = new HashMap<>();
  private final Map<Integer, Integer> clients = new HashMap<>();
  private final Map<Tenant, Integer> tenants = new HashMap<>();
  private int total;

  public void add(Holder holder) {
    change(holder, 1);
  }

  public void remove(Holder holder) {
    change(holder, -1);
  }

  public int total() {
    return total;
  }

  /** Returns the sum of {@code weight} over the counts of the holder's three accounts. */
  public int sum(Holder holder, IntUnaryOperator weight) {
    return weight.applyAsInt(collections.getOrDefault(holder.collection(), 0))
        + weight.applyAsInt(clients.getOrDefault(holder.client(), 0))
        + weight.applyAsInt(tenants.getOrDefault(tenantOf(holder), 0));
  }

  private void change(Holder holder, int places) {
    total += places;
    collections.merge(holder.collection(), places, Holdings::addOrDrop);
    clients.merge(holder.client(), places, Holdings::addOrDrop);
    tenants.merge(tenantOf(holder), places, Holdings::addOrDrop);
    assert total > 0 || (collections.isEmpty() && clients.isEmpty() && tenants.isEmpty());
  }

  private static Tenant tenantOf(Holder holder) {
    return new Tenant(holder.collection(), holder.tenant());
  }

  private static @Nullable Integer addOrDrop(int held, int places) {
    return held + places == 0 ? null : held + places;
  }
}
