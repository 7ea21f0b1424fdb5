package io.sampo.storage.segment.field;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.model.UnknownVector;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.schema.VectorVersions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list of a shard's vector fields.
 *
 * @param nextNumber the id to assign to the next new field
 * @param versions those of the catalog's vectors that the fields stand for
 */
public record VectorSchema(List<VectorField> fields, int nextNumber, VectorVersions versions) {
  public VectorSchema {
    fields = List.copyOf(fields);
  }

  public static VectorSchema of(List<VectorField> fields) {
    return new VectorSchema(fields, fields.size(), VectorVersions.NONE);
  }

  public @Nullable VectorField find(String name) {
    for (var field : fields) {
      if (field.name().equals(name)) {
        return field;
      }
    }
    return null;
  }

  /** Returns true unless one of a segment's vectors has been deleted. */
  public boolean hasAll(List<VectorField> slots) {
    return slots.stream().allMatch(slot -> find(slot.number()) != null);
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
      throw new RejectedException(new UnknownVector(name, shapes().keySet()).notExisting());
    }
    return field;
  }

  public VectorSchema with(String name, VectorShape shape) {
    var more = new ArrayList<>(fields);
    more.add(new VectorField(nextNumber, name, shape));
    return new VectorSchema(more, nextNumber + 1, versions);
  }

  public VectorSchema without(String name) {
    return new VectorSchema(
        fields.stream().filter(field -> !field.name().equals(name)).toList(), nextNumber, versions);
  }

  /** Returns the same fields, as the vectors of their names at other versions. */
  public VectorSchema withVersions(VectorVersions other) {
    return new VectorSchema(fields, nextNumber, other);
  }

  /**
   * Returns the schema with the wanted vectors. A field stays only if it has the same shape and
   * creation, so a name that was deleted and created again loses its values.
   */
  public VectorSchema following(ShardSchema wanted) {
    var next = this;
    for (var field : fields) {
      var name = field.name();
      if (!field.shape().equals(wanted.vectors().get(name))
          || versions.createdAt(name) != wanted.versions().createdAt(name)) {
        next = next.without(name);
      }
    }
    for (var vector : wanted.vectors().entrySet()) {
      if (next.find(vector.getKey()) == null) {
        next = next.with(vector.getKey(), vector.getValue());
      }
    }
    return next.withVersions(wanted.versions());
  }

  /** Returns the shapes by name. */
  public Map<String, VectorShape> shapes() {
    var shapes = new LinkedHashMap<String, VectorShape>();
    fields.forEach(field -> shapes.put(field.name(), field.shape()));
    return shapes;
  }
}
