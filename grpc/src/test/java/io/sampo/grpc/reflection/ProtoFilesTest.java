package io.sampo.grpc.reflection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.sampo.proto.CollectionsGrpc;
import io.sampo.proto.HealthGrpc;
import io.sampo.proto.PointsGrpc;
import io.sampo.proto.QdrantGrpc;
import io.sampo.proto.SnapshotsGrpc;
import io.sampo.proto.StorageReadGrpc;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares our {@code .proto} files with {@code wire.txt} and with the official client. */
class ProtoFilesTest {
  private static final Pattern FIELD =
      Pattern.compile("(\\d+) (\\w+)([*?]?):(map<\\w+,\\w+>|[\\w.]+)");
  private static final Pattern VALUE = Pattern.compile("(\\w+)=(\\d+)");

  private final ProtoDescriptorIndex files =
      new ProtoDescriptorIndex(
          List.of(
              CollectionsGrpc.getServiceDescriptor(),
              PointsGrpc.getServiceDescriptor(),
              SnapshotsGrpc.getServiceDescriptor(),
              QdrantGrpc.getServiceDescriptor(),
              StorageReadGrpc.getServiceDescriptor(),
              HealthGrpc.getServiceDescriptor()));

  @Test
  void describesEveryFieldOfTheWire() throws IOException {
    var missing = new ArrayList<String>();
    int fields = 0;
    FileDescriptor file = null;
    for (String line : wire()) {
      if (line.startsWith("## ")) {
        file = files.named(line.substring(3)).orElseThrow();
      } else if (!line.startsWith("#")) {
        fields += check(Objects.requireNonNull(file), line, missing);
      }
    }
    assertThat(missing).isEmpty();
    assertThat(fields).isGreaterThan(900);
  }

  @Test
  void namesTheWatchOfHealthAsAStream() {
    var watch =
        files
            .containing("grpc.health.v1.Health.Watch")
            .orElseThrow()
            .findServiceByName("Health")
            .findMethodByName("Watch");
    assertThat(watch.isServerStreaming()).isTrue();
    assertThat(watch.isClientStreaming()).isFalse();
  }

  @Test
  void declaresEverythingThatTheOfficialClientDeclares() {
    var theirs =
        List.of(
            io.qdrant.client.grpc.JsonWithInt.getDescriptor(),
            io.qdrant.client.grpc.Common.getDescriptor(),
            io.qdrant.client.grpc.Collections.getDescriptor(),
            io.qdrant.client.grpc.CollectionsService.getDescriptor(),
            io.qdrant.client.grpc.Points.getDescriptor(),
            io.qdrant.client.grpc.PointsService.getDescriptor(),
            io.qdrant.client.grpc.SnapshotsService.getDescriptor(),
            io.qdrant.client.grpc.StorageReadService.getDescriptor(),
            io.qdrant.client.grpc.QdrantOuterClass.getDescriptor(),
            grpc.health.v1.HealthCheck.getDescriptor());
    for (var file : theirs) {
      var missing = declarations(file);
      assertThat(missing).isNotEmpty();
      missing.removeAll(declarations(files.named(file.getName()).orElseThrow()));
      assertThat(missing).as(file.getName()).isEmpty();
    }
  }

  /** Returns one line per method, message, field and enum value, with all that affects the wire. */
  private static Set<String> declarations(FileDescriptor file) {
    var lines = new HashSet<String>();
    for (var service : file.getServices()) {
      for (var method : service.getMethods()) {
        lines.add(
            line(
                method.getFullName(),
                method.getInputType().getFullName(),
                method.getOutputType().getFullName(),
                method.isClientStreaming(),
                method.isServerStreaming()));
      }
    }
    for (var message : messages(file.getMessageTypes()).toList()) {
      lines.add(message.getFullName());
      for (var field : message.getFields()) {
        var oneof = field.getRealContainingOneof();
        lines.add(
            line(
                field.getFullName(),
                field.getNumber(),
                field.getType(),
                field.toProto().getTypeName(),
                field.isRepeated(),
                field.isPacked(),
                oneof == null ? "" : oneof.getName()));
      }
    }
    enums(file)
        .flatMap(type -> type.getValues().stream())
        .forEach(value -> lines.add(line(value.getFullName(), value.getNumber())));
    return lines;
  }

  private static String line(Object... parts) {
    return List.of(parts).toString();
  }

  private static List<String> wire() throws IOException {
    try (var in = ProtoFilesTest.class.getResourceAsStream("/wire.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .toList();
    }
  }

  private static int check(FileDescriptor file, String line, List<String> missing) {
    boolean isEnum = line.startsWith("E ");
    String name = line.substring(isEnum ? 2 : 0).split(" ", 2)[0];
    return isEnum ? checkEnum(file, name, line, missing) : checkMessage(file, name, line, missing);
  }

  private static int checkEnum(
      FileDescriptor file, String name, String line, List<String> missing) {
    var candidates = enums(file).filter(type -> type.getName().equals(name)).toList();
    int count = 0;
    for (var value = VALUE.matcher(line); value.find(); count++) {
      String said = squeeze(value.group(1));
      int number = Integer.parseInt(value.group(2));
      if (candidates.stream()
          .map(type -> type.findValueByNumber(number))
          .noneMatch(found -> found != null && squeeze(found.getName()).equals(said))) {
        missing.add(name + "." + value.group());
      }
    }
    return count;
  }

  private static String squeeze(String name) {
    return name.replace("_", "").toLowerCase(java.util.Locale.ROOT);
  }

  private static Stream<EnumDescriptor> enums(FileDescriptor file) {
    return Stream.concat(
        file.getEnumTypes().stream(),
        messages(file.getMessageTypes()).flatMap(message -> message.getEnumTypes().stream()));
  }

  private static int checkMessage(
      FileDescriptor file, String name, String line, List<String> missing) {
    // A top-level message and a nested batch operation can have the same simple name.
    var candidates =
        messages(file.getMessageTypes()).filter(type -> type.getName().equals(name)).toList();
    int count = 0;
    var fields = FIELD.matcher(line);
    var wanted = new ArrayList<String>();
    for (; fields.find(); count++) {
      wanted.add(fields.group(1) + " " + fields.group(2) + ":" + fields.group(4));
    }
    boolean found = candidates.stream().anyMatch(type -> described(type).containsAll(wanted));
    if (!found) {
      missing.add(name + " of " + wanted);
    }
    return count;
  }

  private static Stream<Descriptor> messages(List<Descriptor> types) {
    return types.stream()
        .flatMap(type -> Stream.concat(Stream.of(type), messages(type.getNestedTypes())));
  }

  private static List<String> described(Descriptor type) {
    return type.getFields().stream()
        .map(field -> field.getNumber() + " " + field.getName() + ":" + type(field))
        .toList();
  }

  private static String type(FieldDescriptor field) {
    if (field.isMapField()) {
      return "map<%s,%s>"
          .formatted(
              type(field.getMessageType().findFieldByName("key")),
              type(field.getMessageType().findFieldByName("value")));
    }
    return switch (field.getType()) {
      case MESSAGE ->
          field.getMessageType().getFullName().startsWith("google")
              ? field.getMessageType().getFullName()
              : field.getMessageType().getName();
      case ENUM -> field.getEnumType().getName();
      default -> field.getType().name().toLowerCase(java.util.Locale.ROOT);
    };
  }
}
