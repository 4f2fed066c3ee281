package io.ringhold.backup;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/// Objects in S3, or in a store that speaks its protocol. The SDK finds and renews the credentials,
/// and retries.
final class S3Bucket implements Bucket {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(15);
  private static final Duration ATTEMPT_MAX = Duration.ofMinutes(2);
  private static final int ATTEMPTS = 5;

  private final S3Client s3;
  private final String bucket;
  private final String prefix;

  S3Bucket(String location, Map<String, String> environment) {
    String[] parts =
        (location.substring("s3://".length()).replaceAll("/+$", "") + "/").split("/", 2);
    bucket = parts[0];
    prefix = parts[1];
    var client =
        S3Client.builder()
            .region(Region.of(environment.getOrDefault("AWS_REGION", "us-east-1")))
            // With it, the JDK's client would drop the text of an error.
            .serviceConfiguration(service -> service.expectContinueEnabled(false))
            .httpClientBuilder(UrlConnectionHttpClient.builder().socketTimeout(SILENCE_MAX))
            // Many stores do not know Amazon's newer checksums. Our encryption detects damage.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .overrideConfiguration(calls ->
                calls
                    .apiCallAttemptTimeout(ATTEMPT_MAX)
                    .retryStrategy(retries -> retries.maxAttempts(ATTEMPTS)));
    if (environment.get("AWS_ENDPOINT_URL") instanceof String endpoint) {
      if (!endpoint.matches("https?://[-\\w.:/\\[\\]]+")) {
        throw new BackupException("AWS_ENDPOINT_URL must be like https://HOST:PORT");
      }
      client.endpointOverride(URI.create(endpoint)).forcePathStyle(true);
    }
    s3 = client.build();
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    call(
        "write",
        name,
        () ->
            s3.putObject(
                put -> put.bucket(bucket).key(prefix + name),
                RequestBody.fromContentProvider(
                    () -> new ByteArrayInputStream(content),
                    content.length,
                    "application/octet-stream")));
  }

  @Override
  public Optional<byte[]> get(String name) throws IOException {
    return call(
        "read",
        name,
        () -> {
          try {
            return Optional.of(
                s3.getObjectAsBytes(get -> get.bucket(bucket).key(prefix + name))
                    .asByteArrayUnsafe());
          } catch (NoSuchKeyException _) {
            return Optional.empty();
          }
        });
  }

  @Override
  public List<String> list(String folder) throws IOException {
    return call(
        "list",
        folder,
        () ->
            s3
                .listObjectsV2Paginator(list -> list.bucket(bucket).prefix(prefix + folder))
                .contents()
                .stream()
                .map(object -> object.key().substring(prefix.length()))
                .filter(name -> !name.endsWith("/"))
                .sorted()
                .toList());
  }

  @Override
  public void delete(String name) throws IOException {
    call("delete", name, () -> s3.deleteObject(delete -> delete.bucket(bucket).key(prefix + name)));
  }

  private <T> T call(String verb, String name, Supplier<T> call) throws IOException {
    try {
      return call.get();
    } catch (SdkException | UncheckedIOException e) {
      String why = String.valueOf(e.getMessage());
      throw new IOException(
          "cannot %s %s%s: %s"
              .formatted(
                  verb,
                  this,
                  name,
                  why.startsWith("Unable to load credentials")
                      ? "found no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
                      : why),
          e);
    }
  }

  @Override
  public void close() {
    s3.close();
  }

  @Override
  public String toString() {
    return "s3://" + bucket + "/" + prefix;
  }
}
