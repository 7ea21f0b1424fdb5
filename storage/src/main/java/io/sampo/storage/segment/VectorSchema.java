package io.sampo.storage.segment;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.NewVector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable list of a shard's vector fields, with the id to assign to the next new field. */
public record VectorSchema(List<VectorField> fields, int nextNumber) {
  public VectorSchema {
    fields = List.copyOf(fields);
  }

  public static VectorSchema of(List<VectorField> fields) {
    return new VectorSchema(fields, fields.size());
  }

  public @Nullable VectorField find(String name) {
    for (var field : fields) {
      if (field.name().equals(name)) {
        return field;
      }
    }
    return null;
  }

  public @Nullable VectorField find(int number) {
    for (var field : fields) {
      if (field.number() == number) {
        return field;
      }
    }
    return null;
  }

  /** Returns the named field, or rejects the request if it does not exist. */
  public VectorField require(String name) {
    var field = find(name);
    if (field == null) {
      throw new RejectedException(
          new Rejection.BadInput("Not existing vector name error: " + name));
    }
    return field;
  }

  public VectorSchema with(String name, NewVector definition) {
    var more = new ArrayList<>(fields);
    more.add(new VectorField(nextNumber, name, definition));
    return new VectorSchema(more, nextNumber + 1);
  }

  /** Returns a copy whose sparse fields have the collection's current IDF modifiers. */
  public VectorSchema withModifiersOf(CollectionParams params) {
    return new VectorSchema(
        fields.stream().map(field -> field.withModifierOf(params)).toList(), nextNumber);
  }

  public VectorSchema without(String name) {
    return new VectorSchema(
        fields.stream().filter(field -> !field.name().equals(name)).toList(), nextNumber);
  }
}
