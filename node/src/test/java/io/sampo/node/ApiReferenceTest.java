package io.sampo.node;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.ServiceDescriptor;
import io.sampo.http.routes.Route;
import io.sampo.proto.CollectionsGrpc;
import io.sampo.proto.PointsGrpc;
import io.sampo.proto.QdrantGrpc;
import io.sampo.proto.SnapshotsGrpc;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the API reference in step with the OpenAPI document and the gRPC descriptors. */
class ApiReferenceTest {
  @Test
  void endpointsAreCurrent() throws IOException {
    var rest = new ApiReference(openApi(), "api-types.md").endpoints();
    GeneratedPage.assertCurrent("api.md", rest + grpcServices());
  }

  @Test
  void typesAreCurrent() throws IOException {
    GeneratedPage.assertCurrent("api-types.md", new ApiReference(openApi(), "").types());
  }

  private static JsonNode openApi() throws IOException {
    try (var document = Route.class.getResourceAsStream("openapi.json")) {
      return new ObjectMapper().readTree(document);
    }
  }

  private static String grpcServices() {
    return Stream.of(
            CollectionsGrpc.getServiceDescriptor(),
            PointsGrpc.getServiceDescriptor(),
            SnapshotsGrpc.getServiceDescriptor(),
            QdrantGrpc.getServiceDescriptor())
        .map(ApiReferenceTest::row)
        .collect(joining("", "\n## gRPC\n\n| Service | Methods |\n|---|---|\n", ""));
  }

  private static String row(ServiceDescriptor service) {
    return service.getMethods().stream()
        .map(method -> "`" + method.getBareMethodName() + "`")
        .collect(joining(", ", "| `" + service.getName() + "` | ", " |\n"));
  }
}
