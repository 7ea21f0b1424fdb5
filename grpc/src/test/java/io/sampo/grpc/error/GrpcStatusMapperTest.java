package io.sampo.grpc.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class GrpcStatusMapperTest {
  @Test
  void mapsEveryRejectionToQdrantsStatusCode() {
    var codes =
        Map.ofEntries(
            Map.entry(new Rejection.BadInput("x"), Status.Code.INVALID_ARGUMENT),
            Map.entry(new Rejection.BadRequest("x"), Status.Code.INVALID_ARGUMENT),
            Map.entry(new Rejection.Inference("x"), Status.Code.INVALID_ARGUMENT),
            Map.entry(new Rejection.ChecksumMismatch("x", "y"), Status.Code.DATA_LOSS),
            Map.entry(new Rejection.NotFound("x"), Status.Code.NOT_FOUND),
            Map.entry(new Rejection.AlreadyExists("x"), Status.Code.ALREADY_EXISTS),
            Map.entry(new Rejection.Forbidden("x"), Status.Code.PERMISSION_DENIED),
            Map.entry(new Rejection.Locked("x"), Status.Code.FAILED_PRECONDITION),
            Map.entry(new Rejection.Standalone(), Status.Code.UNIMPLEMENTED),
            Map.entry(
                new Rejection.Timeout("x", Duration.ofSeconds(1)), Status.Code.DEADLINE_EXCEEDED),
            Map.entry(
                new Rejection.RateLimited("x", Duration.ofSeconds(1)),
                Status.Code.RESOURCE_EXHAUSTED),
            Map.entry(new Rejection.Overloaded("x"), Status.Code.RESOURCE_EXHAUSTED),
            Map.entry(new Rejection.TooLarge("x"), Status.Code.RESOURCE_EXHAUSTED),
            Map.entry(new Rejection.Internal("x"), Status.Code.INTERNAL),
            Map.entry(new Rejection.Gone("x"), Status.Code.OUT_OF_RANGE),
            Map.entry(new Rejection.ConditionNotMet("x"), Status.Code.FAILED_PRECONDITION),
            Map.entry(new Rejection.Precondition("x"), Status.Code.UNAVAILABLE),
            Map.entry(new Rejection.Unavailable("x"), Status.Code.UNAVAILABLE),
            Map.entry(new Rejection.ShardUnavailable("x"), Status.Code.UNAVAILABLE),
            Map.entry(new Rejection.InsufficientStorage("x"), Status.Code.RESOURCE_EXHAUSTED),
            Map.entry(new Rejection.NotImplemented("x"), Status.Code.UNIMPLEMENTED));
    assertThat(codes).hasSize(Rejection.class.getPermittedSubclasses().length);
    codes.forEach((rejection, code) -> {
      var status = GrpcStatusMapper.status(rejection);
      assertThat(status.getCode()).as("%s", rejection).isEqualTo(code);
      assertThat(status.getDescription()).isEqualTo(rejection.text());
    });
  }

  @Test
  void distinguishesAFullDiskFromARateLimit() {
    var full = new RejectedException(new Rejection.InsufficientStorage("x"));
    assertThat(GrpcStatusMapper.of(new CompletionException(full)).metadata())
        .isEqualTo(Map.of("qdrant-insufficient-storage", "1"));
    var limited = new RejectedException(new Rejection.RateLimited("x", Duration.ofSeconds(2)));
    assertThat(GrpcStatusMapper.of(limited).metadata()).isEqualTo(Map.of("retry-after", "2"));
  }

  @Test
  void aFileThatIsUnavailableIsNoInternalErrorUnlikeADamagedOne() {
    var file = Path.of("vectors");

    assertThat(GrpcStatusMapper.of(StorageException.unavailable(file, "x")).status().getCode())
        .isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(GrpcStatusMapper.of(StorageException.corrupt(file, 0, "x")).status().getCode())
        .isEqualTo(Status.Code.INTERNAL);
  }

  @Test
  void mapsUnexpectedExceptionsToInternal() {
    var status = GrpcStatusMapper.of(new IllegalStateException("broken")).status();
    assertThat(status.getCode()).isEqualTo(Status.Code.INTERNAL);
    assertThat(status.getDescription()).isEqualTo("Service internal error: broken");
  }

  @Test
  void messageThatQuotesTheRequestFitsIntoTheMetadataOfClients() {
    var failure = new RejectedException(Rejection.NotFound.collection("語".repeat(1000)));

    var message = GrpcStatusMapper.of(failure).status().getDescription();

    assertThat(URLEncoder.encode(message, StandardCharsets.UTF_8))
        .startsWith("Not+found")
        .hasSizeLessThan(7000);
  }
}
