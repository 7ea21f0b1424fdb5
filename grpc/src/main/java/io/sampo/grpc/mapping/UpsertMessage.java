package io.sampo.grpc.mapping;

import com.google.protobuf.CodedInputStream;
import io.sampo.grpc.call.PartlyDecodedMessage;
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
public record UpsertMessage(Points.UpsertPoints rest, List<Point> decoded)
    implements PartlyDecodedMessage {
  /** Decodes any request with the generated parser. */
  public static UpsertMessage parse(CodedInputStream in) throws IOException {
    return new UpsertMessage(Points.UpsertPoints.parseFrom(in), List.of());
  }
}
