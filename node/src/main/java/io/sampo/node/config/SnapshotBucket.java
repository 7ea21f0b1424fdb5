package io.sampo.node.config;

import io.sampo.cluster.snapshot.BucketSettings;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The bucket of S3 that the section {@code storage.snapshots_config} names. */
final class SnapshotBucket {
  private static final String SECTION = "storage.snapshots_config.";
  private static final String S3 = SECTION + "s3_config.";
  private static final List<String> NEEDED = List.of("bucket", "access_key", "secret_key");

  private SnapshotBucket() {}

  /** Why no snapshot could be kept there. */
  static List<Fault> faults(Merged from) {
    var faults = new ArrayList<Fault>();
    if (isWanted(from)) {
      for (var key : NEEDED) {
        if (from.optionalText(S3 + key).isEmpty()) {
          faults.add(
              new Fault(
                  SECTION + "snapshots_storage is \"s3\", but " + S3 + key + " is not given"));
        }
      }
      from.optionalText(S3 + "endpoint_url")
          .filter(url -> !isEndpoint(url))
          .ifPresent(
              url ->
                  faults.add(
                      new Fault(
                          S3
                              + "endpoint_url is \""
                              + url
                              + "\", but must be an http or https URL")));
    }
    return faults;
  }

  private static boolean isEndpoint(String url) {
    try {
      var uri = URI.create(url);
      return uri.getHost() != null && List.of("http", "https").contains(uri.getScheme());
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /** Empty where snapshots lie in a folder. */
  static Optional<BucketSettings> of(Merged from) {
    return isWanted(from)
        ? Optional.of(
            new BucketSettings(
                from.text(S3 + "bucket"),
                from.optionalText(S3 + "prefix").orElse(""),
                from.text(S3 + "region"),
                from.text(S3 + "access_key"),
                from.text(S3 + "secret_key"),
                from.optionalText(S3 + "endpoint_url").map(URI::create)))
        : Optional.empty();
  }

  private static boolean isWanted(Merged from) {
    return from.text(SECTION + "snapshots_storage").equals("s3");
  }
}
