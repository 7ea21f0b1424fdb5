package io.sampo.grpc.call;

import com.google.protobuf.CodedInputStream;
import io.sampo.proto.Points;
import io.sampo.storage.model.Point;
import java.io.IOException;
import java.util.List;

/**
 * A decoded {@code UpsertPoints} request.
 *
 * @param rest the request without the points in {@code decoded}
 * @param decoded all points if the fast path decoded the request, otherwise empty
 */
public record DecodedUpsertRequest(Points.UpsertPoints rest, List<Point> decoded) {
  /** Decodes any request with the generated parser. */
  public static DecodedUpsertRequest parse(CodedInputStream in) throws IOException {
    return new DecodedUpsertRequest(Points.UpsertPoints.parseFrom(in), List.of());
  }
}
