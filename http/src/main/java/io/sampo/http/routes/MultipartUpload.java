package io.sampo.http.routes;

import java.nio.file.Path;
import java.util.concurrent.CompletionStage;

/** A multipart upload that is streamed to disk. It can be read only once. */
@FunctionalInterface
public interface MultipartUpload {
  /** Placeholder for requests that have no multipart form. */
  MultipartUpload NONE =
      (_, _) -> {
        throw new IllegalStateException("this endpoint takes no form");
      };

  /** Saves a field of the form to a new file. Fails if the form lacks the field. */
  CompletionStage<?> save(String field, Path file);
}
