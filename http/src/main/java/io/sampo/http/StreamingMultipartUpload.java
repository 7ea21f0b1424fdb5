package io.sampo.http;

import io.sampo.http.routes.MultipartUpload;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.BodyPartEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.Multipart;
import org.apache.pekko.http.javadsl.unmarshalling.Unmarshaller;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.FileIO;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** Streams a multipart form to disk with backpressure; {@code silence} is the idle timeout. */
record StreamingMultipartUpload(HttpRequest request, Duration silence, Materializer materializer)
    implements MultipartUpload {
  @Override
  public CompletionStage<?> save(String field, Path file) {
    return Unmarshaller.entityToMultipartFormData()
        .unmarshal(request.entity().withoutSizeLimit(), materializer)
        .thenCompose(form -> save(form, field, file))
        .thenApply(
            found -> {
              if (found == 0) {
                throw new RejectedException(
                    new Rejection.BadRequest("the form has no field `" + field + "`"));
              }
              return found;
            });
  }

  private CompletionStage<Integer> save(Multipart.FormData form, String field, Path file) {
    @SuppressWarnings("unchecked") // the Java API declares the parts with a wildcard type
    var parts = (Source<Multipart.FormData.BodyPart, Object>) form.getParts();
    return parts
        .mapAsync(
            1, part -> part.getName().equals(field) ? save(part.getEntity(), file) : skip(part))
        .runFold(0, Integer::sum, materializer);
  }

  private CompletionStage<Integer> save(BodyPartEntity content, Path file) {
    return content
        .getDataBytes()
        .idleTimeout(silence)
        .runWith(
            FileIO.toPath(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)),
            materializer)
        .thenApply(_ -> 1);
  }

  private CompletionStage<Integer> skip(Multipart.FormData.BodyPart part) {
    return part.getEntity()
        .getDataBytes()
        .idleTimeout(silence)
        .runWith(Sink.ignore(), materializer)
        .thenApply(_ -> 0);
  }
}
