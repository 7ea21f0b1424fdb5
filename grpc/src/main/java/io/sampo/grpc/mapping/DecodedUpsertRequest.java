package io.sampo.grpc.mapping;

import com.google.protobuf.CodedInputStream;
import io.sampo.grpc.call.RequestWithDecodedPoints;
import io.sampo.proto.Points;
import io.sampo.storage.model.Point;
import java.io.IOException;
import java.util.List;

/**
 * A decoded {@code UpsertPoints} request.
 *
 * @param rest the request without the points in {@code decoded}
 * @param decoded all points if {@link UpsertDecoder} decoded the request, otherwise empty
 */
public record DecodedUpsertRequest(Points.UpsertPoints rest, List<Point> decoded)
    implements RequestWithDecodedPoints {
  /** Decodes any request with the generated parser. */
  public static DecodedUpsertRequest parse(CodedInputStream in) throws IOException {
    return new DecodedUpsertRequest(Points.UpsertPoints.parseFrom(in), List.of());
  }
}
