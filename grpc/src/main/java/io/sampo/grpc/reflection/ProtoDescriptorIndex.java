package io.sampo.grpc.reflection;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Finds the {@code .proto} files of some services, and their imports, by name or by symbol. */
final class ProtoDescriptorIndex {
  private final Map<String, FileDescriptor> byName = new HashMap<>();
  private final Map<String, FileDescriptor> bySymbol = new HashMap<>();

  ProtoDescriptorIndex(List<ServiceDescriptor> services) {
    for (var service : services) {
      var source =
          (ProtoFileDescriptorSupplier) Objects.requireNonNull(service.getSchemaDescriptor());
      add(source.getFileDescriptor());
    }
  }

  private void add(FileDescriptor file) {
    if (byName.putIfAbsent(file.getName(), file) != null) {
      return;
    }
    file.getDependencies().forEach(this::add);
    file.getMessageTypes().forEach(this::index);
    file.getEnumTypes().forEach(type -> bySymbol.put(type.getFullName(), file));
    for (var service : file.getServices()) {
      bySymbol.put(service.getFullName(), file);
      service.getMethods().forEach(method -> bySymbol.put(method.getFullName(), file));
    }
  }

  private void index(Descriptor message) {
    bySymbol.put(message.getFullName(), message.getFile());
    message.getFields().forEach(field -> bySymbol.put(field.getFullName(), message.getFile()));
    message.getEnumTypes().forEach(type -> bySymbol.put(type.getFullName(), message.getFile()));
    message.getNestedTypes().forEach(this::index);
  }

  Optional<FileDescriptor> named(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** Returns the file that declares a service, method, message, field or enum. */
  Optional<FileDescriptor> containing(String symbol) {
    return Optional.ofNullable(bySymbol.get(symbol));
  }
}
