package io.sampo.extreme;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A method that the server's reflection service describes. */
record GrpcEndpoint(MethodDescriptor method) implements Endpoint {
  static List<Endpoint> all(Map<String, ServiceDescriptor> services) {
    return Stream.of("qdrant.Points", "qdrant.Collections", "qdrant.Snapshots")
        .map(services::get)
        .flatMap(service -> service.getMethods().stream())
        .filter(method -> !method.getName().equals("UpdateCollectionClusterSetup"))
        .<Endpoint>map(GrpcEndpoint::new)
        .toList();
  }

  @Override
  public Effect effect() {
    var name = method.getName();
    if (name.matches(".*(FieldIndex|VectorName|ShardKey|UpdateAliases)|Update")) {
      return Effect.CHANGE_SCHEMA;
    }
    return switch (method.getService().getName()) {
      case "Snapshots" -> Effect.CHANGE_SNAPSHOTS;
      case "Collections" ->
          name.matches("Create|Delete") ? Effect.CREATE_OR_DELETE_COLLECTION : Effect.INSPECT;
      default -> {
        if (method.getInputType().findFieldByName("wait") == null) {
          yield Effect.READ_POINTS;
        }
        yield name.equals("Upsert") ? Effect.UPSERT_POINTS : Effect.CHANGE_POINTS;
      }
    };
  }

  @Override
  public Request generate(Draw draw, Target target) {
    var message =
        new ProtoMessages(draw, new Values(draw, target, effect())).generate(method.getInputType());
    if (method.getName().endsWith("VectorName")) {
      // Later requests need the vectors that the collection was created with.
      var name = method.getInputType().findFieldByName("vector_name");
      message = message.toBuilder().setField(name, Names.odd(draw)).build();
    }
    return new Request.Grpc(method.getService().getFullName() + "/" + method.getName(), message);
  }
}
