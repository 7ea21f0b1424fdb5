package io.sampo.cluster.backup.store;

/** Reports that a service has discarded the parts of an upload, so that it must start again. */
final class LostUploadException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final BucketException response;

  LostUploadException(BucketException response) {
    super(response);
    this.response = response;
  }

  BucketException response() {
    return response;
  }
}
