package io.sampo.cluster.backup.store;

import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * The headers that ask S3 to encrypt objects.
 *
 * @param hasCustomerKey true for SSE-C, where S3 keeps no key, and each access must bring it
 */
public record S3Encryption(Map<String, String> headers, boolean hasCustomerKey) {
  /** Leaves the encryption to the bucket's default. */
  public static final S3Encryption DEFAULT = new S3Encryption(Map.of(), false);

  private static final String HEADER = "x-amz-server-side-encryption";

  /** Encrypts with a key that S3 or KMS keeps. */
  public static S3Encryption managed(
      String algorithm, Optional<String> kmsKey, Optional<Boolean> usesBucketKey) {
    var headers = new HashMap<>(Map.of(HEADER, algorithm));
    kmsKey.ifPresent(id -> headers.put(HEADER + "-aws-kms-key-id", id));
    usesBucketKey.ifPresent(uses -> headers.put(HEADER + "-bucket-key-enabled", uses.toString()));
    return new S3Encryption(Map.copyOf(headers), false);
  }

  /** Encrypts with a key of 256 bits, in Base64. */
  public static S3Encryption customer(String key) {
    return new S3Encryption(
        Map.of(
            HEADER + "-customer-algorithm",
            "AES256",
            HEADER + "-customer-key",
            key,
            HEADER + "-customer-key-MD5",
            Md5Utils.md5AsBase64(Base64.getDecoder().decode(key))),
        true);
  }

  /** Adds the headers to a request that creates an object. */
  void onCreation(AwsRequestOverrideConfiguration.Builder request) {
    headers.forEach(request::putHeader);
  }

  /** Adds them to a read or the rest of an upload, where S3 rejects all but those of SSE-C. */
  void onAccess(AwsRequestOverrideConfiguration.Builder request) {
    if (hasCustomerKey) {
      onCreation(request);
    }
  }

  /** Returns a description without the key, which is safe to log. */
  @Override
  public String toString() {
    return headers.keySet().toString();
  }
}
