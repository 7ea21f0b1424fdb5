package io.sampo.http;

import io.sampo.http.routes.MultipartUpload;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.http.javadsl.model.BodyPartEntity;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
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
  /** A snapshot upload needs one part. */
  private static final int MAX_PARTS = 100;

  /** Pekko buffers all bytes before the first part: the whole body if its boundary is wrong. */
  private static final int MAX_PREAMBLE_BYTES = 1 << 20;

  @Override
  public CompletionStage<?> save(String field, Path file) {
    var partCount = new AtomicInteger();
    return Unmarshaller.entityToMultipartFormData()
        .unmarshal(limitPreamble(partCount), materializer)
        .thenCompose(form -> save(form, field, file, partCount))
        .thenApply(found -> {
          if (found == 0) {
            throw new RejectedException(
                new Rejection.BadRequest("the form has no field `" + field + "`"));
          }
          return found;
        });
  }

  private HttpEntity limitPreamble(AtomicInteger partCount) {
    var bytes = new AtomicLong();
    var entity = request.entity().withoutSizeLimit();
    return HttpEntities.createChunked(
        entity.getContentType(),
        entity
            .getDataBytes()
            .idleTimeout(silence)
            .map(data -> {
              if (partCount.get() == 0 && bytes.getAndAdd(data.length()) > MAX_PREAMBLE_BYTES) {
                throw new RejectedException(
                    new Rejection.BadRequest("the form does not start with its boundary"));
              }
              return data;
            }));
  }

  private CompletionStage<Integer> save(
      Multipart.FormData form, String field, Path file, AtomicInteger partCount) {
    @SuppressWarnings("unchecked") // the Java API declares the parts with a wildcard type
    var parts = (Source<Multipart.FormData.BodyPart, Object>) form.getParts();
    return parts
        .mapAsync(
            1,
            part -> {
              if (partCount.incrementAndGet() > MAX_PARTS) {
                throw new RejectedException(
                    new Rejection.BadRequest("the form has more than " + MAX_PARTS + " parts"));
              }
              return part.getName().equals(field) ? save(part.getEntity(), file) : skip(part);
            })
        .runFold(0, Integer::sum, materializer);
  }

  private CompletionStage<Integer> save(BodyPartEntity content, Path file) {
    var meter = DiskBudget.meterBulk(file);
    return content
        .getDataBytes()
        .map(data -> {
          meter.accept(data.size());
          return data;
        })
        .runWith(
            FileIO.toPath(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)),
            materializer)
        .thenApply(_ -> 1);
  }

  private CompletionStage<Integer> skip(Multipart.FormData.BodyPart part) {
    return part.getEntity().getDataBytes().runWith(Sink.ignore(), materializer).thenApply(_ -> 0);
  }
}
