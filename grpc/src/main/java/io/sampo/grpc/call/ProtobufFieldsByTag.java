package io.sampo.grpc.call;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the fields of a protobuf message type by wire tag, using an array. Protobuf's own
 * descriptors are too slow for {@link RequestHeapEstimator}, which visits every field of every
 * request. Immutable once published.
 */
final class ProtobufFieldsByTag {
  private static final int WIRE_TYPE_BITS = 3;

  private static final Map<Descriptor, ProtobufFieldsByTag> LAYOUTS = new ConcurrentHashMap<>();

  /**
   * The properties of a protobuf field that are needed to estimate its heap size once parsed.
   *
   * @param message the layout of the field's type, or {@code null} unless that is a message
   */
  record Field(
      FieldDescriptor.JavaType type,
      boolean isRepeated,
      String fullName,
      @Nullable ProtobufFieldsByTag message) {}

  private final @Nullable Field[] byTag;

  private ProtobufFieldsByTag(Descriptor type, Map<Descriptor, ProtobufFieldsByTag> built) {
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

  static ProtobufFieldsByTag of(Descriptor type) {
    return LAYOUTS.computeIfAbsent(type, _ -> build(type, new HashMap<>()));
  }

  /** Returns the field with this protobuf wire tag, or {@code null} if there is none. */
  @Nullable Field field(int tag) {
    return tag >= 0 && tag < byTag.length ? byTag[tag] : null;
  }

  private static ProtobufFieldsByTag build(
      Descriptor type, Map<Descriptor, ProtobufFieldsByTag> built) {
    var known = built.get(type);
    return known == null ? new ProtobufFieldsByTag(type, built) : known;
  }

  private static int tag(int number, int wireType) {
    return number << WIRE_TYPE_BITS | wireType;
  }
}
