package io.sampo.cluster.data.read;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.search.QueryVectorValidator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestVectorValidatorTest {
  private static CollectionParams params(Datatype datatype, Distance distance) {
    var dense = new VectorParams(2, distance, null, null, null, null, datatype, true);
    var sparse = Map.of("words", new SparseVectorParams(null, null));
    return new CollectionParams(
        VectorsConfig.unnamed(dense),
        sparse,
        1,
        null,
        1,
        1,
        null,
        null,
        true,
        null,
        null,
        null,
        null);
  }

  private static UpdateRequest upsert(String name, VectorValue value) {
    var point = new Point(PointId.num(7), Map.of(name, value), Payload.EMPTY);
    return new UpdateRequest.Upsert(List.of(point), UpdateRequest.UpdateMode.UPSERT, null, null);
  }

  @ParameterizedTest
  @CsvSource({
    "FLOAT16, EUCLID, 65519, 65520",
    "FLOAT16, DOT, -65519, -70000",
    "FLOAT16, COSINE, 70000, Infinity",
    "FLOAT32, DOT, 3.4e38, NaN",
    "UINT8, MANHATTAN, 70000, NaN",
    "TURBO4, EUCLID, -3.4e38, -Infinity"
  })
  void rejectsOnlyNumbersThatTheDatatypeCannotHold(
      Datatype datatype, Distance distance, float fitting, float excessive) {
    var params = params(datatype, distance);
    var value = new VectorValue.Multi(new float[] {1, 2, 3, excessive}, 2);

    RequestVectorValidator.writable(
        params, upsert("", new VectorValue.Dense(new float[] {1, fitting})));
    assertThatThrownBy(() -> RequestVectorValidator.writable(params, upsert("", value)))
        .hasMessageContaining("Vector of point 7 has a number that is NaN, infinite or too large");
    assertThatThrownBy(() -> new QueryVectorValidator(params).check("", value, "The query vector"))
        .hasMessageContaining("The query vector has a number");
  }

  @ParameterizedTest
  @CsvSource({"NaN", "Infinity"})
  void rejectsSuchASparseWeightInAnUpdateOfVectors(float weight) {
    var point =
        new PointVectors(
            PointId.num(7),
            Map.of("words", new VectorValue.Sparse(new int[] {1}, new float[] {weight})));
    var update = new UpdateRequest.UpdateVectors(List.of(point), null, null);

    assertThatThrownBy(
            () -> RequestVectorValidator.writable(params(Datatype.FLOAT32, Distance.DOT), update))
        .hasMessageContaining("Vector 'words' of point 7");
  }
}
