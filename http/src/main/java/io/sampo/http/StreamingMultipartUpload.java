package io.sampo.http;

import io.sampo.http.routes.MultipartUpload;
import io.sampo.storage.io.DiskBudget;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.FileIO;

/** Streams a multipart form to disk with backpressure; {@code silence} is the idle timeout. */
record StreamingMultipartUpload(
    HttpRequest request, String boundary, Duration silence, Materializer materializer)
    implements MultipartUpload {
  @Override
  public CompletionStage<?> save(String field, Path file) {
    var form = new FormFieldReader(boundary, field);
    var meter = DiskBudget.meterBulk(file);
    return request
        .entity()
        .withoutSizeLimit()
        .getDataBytes()
        .idleTimeout(silence)
        .map(data -> {
          var content = form.read(data);
          meter.accept(content.size());
          return content;
        })
        .runWith(
            FileIO.toPath(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)),
            materializer)
        .thenRun(form::finish);
  }
}
