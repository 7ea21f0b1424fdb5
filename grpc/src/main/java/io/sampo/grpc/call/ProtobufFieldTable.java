package io.sampo.grpc.call;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a message type in an array indexed by wire tag. {@link RequestHeapEstimator} looks
 * up every field of every request, and descriptors are too slow for that. Immutable once published.
 */
final class ProtobufFieldTable {
  private static final int WIRE_TYPE_BITS = 3;

  private static final Map<Descriptor, ProtobufFieldTable> LAYOUTS = new ConcurrentHashMap<>();

  /**
   * The properties of a field that {@link RequestHeapEstimator} uses.
   *
   * @param message the layout of the field's type, or {@code null} unless that is a message
   */
  record Field(
      FieldDescriptor.JavaType type,
      boolean isRepeated,
      String fullName,
      @Nullable ProtobufFieldTable message) {}

  private final @Nullable Field[] byTag;

  private ProtobufFieldTable(Descriptor type, Map<Descriptor, ProtobufFieldTable> built) {
    int last = type.getFields().stream().mapToInt(FieldDescriptor::getNumber).max().orElse(0);
    byTag = new Field[tag(last + 1, 0)];
    built.put(type, this); // registered first, because types such as Filter are recursive
    for (var descriptor : type.getFields()) {
      var javaType = descriptor.getJavaType();
      var message =
          javaType == FieldDescriptor.JavaType.MESSAGE
              ? build(descriptor.getMessageType(), built)
              : null;
      var field = new Field(javaType, descriptor.isRepeated(), descriptor.getFullName(), message);
      byTag[tag(descriptor.getNumber(), descriptor.getLiteType().getWireType())] = field;
      if (descriptor.isPackable()) {
        byTag[tag(descriptor.getNumber(), WireFormat.WIRETYPE_LENGTH_DELIMITED)] = field;
      }
    }
  }

  static ProtobufFieldTable of(Descriptor type) {
    return LAYOUTS.computeIfAbsent(type, _ -> build(type, new HashMap<>()));
  }

  /** Returns the field with this protobuf wire tag, or {@code null} if there is none. */
  @Nullable Field field(int tag) {
    return tag >= 0 && tag < byTag.length ? byTag[tag] : null;
  }

  private static ProtobufFieldTable build(
      Descriptor type, Map<Descriptor, ProtobufFieldTable> built) {
    var known = built.get(type);
    return known == null ? new ProtobufFieldTable(type, built) : known;
  }

  private static int tag(int number, int wireType) {
    return number << WIRE_TYPE_BITS | wireType;
  }
}
