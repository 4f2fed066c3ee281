package io.ringhold.backup;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_NOT_IMPLEMENTED;
import static java.net.HttpURLConnection.HTTP_PRECON_FAILED;
import static java.util.Objects.requireNonNullElse;

import com.google.common.io.CountingInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/// A [Bucket] in S3 or an S3-compatible store. The SDK finds and renews credentials, and retries.
final class S3Bucket implements Bucket {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(15);
  private static final Duration ATTEMPT_MAX = Duration.ofMinutes(2);
  private static final int ATTEMPTS = 5;

  /// The time limit of any download, sized for a very large object because the size is unknown. A
  /// download that stalls ends much earlier, after [#SILENCE_MAX].
  private static final Duration DOWNLOAD_MAX = transferTime(256 << 20);

  /// Matches the name of a credentials source, which precedes its failure in the SDK's message.
  private static final Pattern SOURCE = Pattern.compile("(?: : \\[|, )\\w+Provider\\(.*?\\): ");

  /// Matches the failure messages of credentials sources that are simply not configured.
  private static final Pattern UNUSED =
      Pattern.compile(
          "from system settings|AWS_WEB_IDENTITY_TOKEN_FILE or|neither AWS_CONTAINER|for profile 'default'");

  private final S3Client s3;
  private final String bucket;
  private final String prefix;

  S3Bucket(String location, Map<String, String> environment) {
    this(location, environment, SILENCE_MAX, ATTEMPT_MAX);
  }

  S3Bucket(
      String location, Map<String, String> environment, Duration silenceMax, Duration attemptMax) {
    String[] parts =
        (location.substring("s3://".length()).replaceAll("/+$", "") + "/").split("/", 2);
    bucket = parts[0];
    prefix = parts[1];
    var http = UrlConnectionHttpClient.builder().socketTimeout(silenceMax);
    if (environment.get("AWS_CA_BUNDLE") instanceof String file && !file.isEmpty()) {
      var trust = CaBundle.trust(Path.of(file));
      http.tlsTrustManagersProvider(() -> trust);
    }
    String region = environment.getOrDefault("AWS_REGION", "");
    var client =
        S3Client.builder()
            .region(Region.of(region.isBlank() ? "us-east-1" : region))
            // The region is only a first guess. A pod on EKS, for example, may be given none.
            .crossRegionAccessEnabled(true)
            // With Expect: 100-continue, the JDK's client would drop the text of an error.
            .serviceConfiguration(service -> service.expectContinueEnabled(false))
            .httpClientBuilder(http)
            // Many stores do not know Amazon's newer checksums. Our encryption detects damage.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .overrideConfiguration(calls ->
                calls
                    .apiCallAttemptTimeout(attemptMax)
                    .retryStrategy(retries -> retries.maxAttempts(ATTEMPTS)));
    if (environment.get("AWS_ENDPOINT_URL") instanceof String endpoint) {
      if (!endpoint.matches("https?://[-\\w.:/\\[\\]]+")) {
        throw new BackupException("AWS_ENDPOINT_URL must be like https://HOST:PORT");
      }
      client.endpointOverride(URI.create(endpoint)).forcePathStyle(true);
    }
    try {
      s3 = client.build();
    } catch (IllegalArgumentException | IllegalStateException | SdkException e) {
      throw new BackupException(
          "cannot use %s. Correct the AWS variables or configuration files: %s"
              .formatted(location, e.getMessage()));
    }
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    call("write", name, () -> upload(name, content, null));
  }

  /// The content goes through a temporary file, because a request begins with its size and its
  /// checksum, and may have to be repeated.
  @Override
  public void put(String name, Content content) throws IOException {
    try (FileChannel file =
        FileChannel.open(
            Files.createTempFile("ringhold-upload-", ""),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      var out = new DigestOutputStream(Channels.newOutputStream(file), md5());
      content.writeTo(out);
      long bytes = file.size();
      String checksum = Base64.getEncoder().encodeToString(out.getMessageDigest().digest());
      call("write", name, () -> upload(name, () -> fromStart(file), bytes, checksum, null));
    }
  }

  private static MessageDigest md5() {
    try {
      return MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has MD5", e);
    }
  }

  /// Returns a stream over the file, which stays open when the SDK closes the stream.
  private static InputStream fromStart(FileChannel file) {
    try {
      return new FilterInputStream(Channels.newInputStream(file.position(0))) {
        @Override
        public void close() {}
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void putIfAbsent(String name, byte[] content) throws IOException {
    call("write", name, () -> uploadIfAbsent(name, content));
  }

  private boolean uploadIfAbsent(String name, byte[] content) {
    for (int attempt = 1; ; attempt++) {
      try {
        upload(name, content, "*");
        return true;
      } catch (S3Exception e) {
        if (e.statusCode() == HTTP_PRECON_FAILED) {
          return false;
        }
        if (e.statusCode() == HTTP_NOT_IMPLEMENTED) {
          upload(name, content, null);
          return true;
        }
        // After a conflict, it is not known yet whether the other upload succeeds.
        if (e.statusCode() != HTTP_CONFLICT || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /// Returns the time limit for a transfer of this size, which may share a slow link with others.
  private static Duration transferTime(long bytes) {
    return ATTEMPT_MAX.plusMinutes(bytes >> 20);
  }

  private PutObjectResponse upload(String name, byte[] content, @Nullable String ifNoneMatch) {
    return upload(
        name,
        () -> new ByteArrayInputStream(content),
        content.length,
        Md5Utils.md5AsBase64(content),
        ifNoneMatch);
  }

  /// Uploads an object with an MD5 checksum, which all stores know and which Object Lock needs.
  private PutObjectResponse upload(
      String name,
      ContentStreamProvider content,
      long bytes,
      String md5,
      @Nullable String ifNoneMatch) {
    return s3.putObject(
        put ->
            put.bucket(bucket)
                .key(prefix + name)
                .overrideConfiguration(call -> call.apiCallAttemptTimeout(transferTime(bytes)))
                .contentMD5(md5)
                .ifNoneMatch(ifNoneMatch),
        RequestBody.fromContentProvider(content, bytes, "application/octet-stream"));
  }

  @Override
  public <T> Optional<T> get(String name, Reader<T> reader) throws IOException {
    return call(
        "read",
        name,
        () -> {
          try {
            return Optional.of(
                s3.getObject(
                    get ->
                        get.bucket(bucket)
                            .key(prefix + name)
                            .overrideConfiguration(
                                call -> call.apiCallAttemptTimeout(DOWNLOAD_MAX)),
                    (response, body) -> read(body, response.contentLength(), reader)));
          } catch (NoSuchKeyException _) {
            return Optional.empty();
          }
        });
  }

  /// A download that ends early is repeated. It must not pass for a damaged object.
  private static <T> T read(InputStream body, @Nullable Long bytes, Reader<T> reader) {
    try {
      var counted = new CountingInputStream(body);
      T result = reader.read(counted);
      var _ = counted.transferTo(OutputStream.nullOutputStream());
      if (bytes != null && counted.getCount() < bytes) {
        throw new EOFException("the download has ended early");
      }
      return result;
    } catch (IOException e) {
      throw RetryableException.create(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void forEach(String folder, Visitor visitor) throws IOException {
    Iterator<ListObjectsV2Response> pages =
        s3.listObjectsV2Paginator(list -> list.bucket(bucket).prefix(prefix + folder)).iterator();
    while (pages.hasNext()) {
      for (S3Object object : call("list", folder, pages::next).contents()) {
        if (!object.key().endsWith("/")) {
          visitor.visit(
              new Stored(
                  object.key().substring(prefix.length()),
                  requireNonNullElse(object.size(), 0L),
                  object.lastModified() + " " + object.eTag()));
        }
      }
    }
  }

  @Override
  public void delete(String name) throws IOException {
    call("delete", name, () -> deleteIfPresent(name));
  }

  /// Amazon reports success for a missing object, but Google and some other stores answer 404.
  private boolean deleteIfPresent(String name) {
    try {
      s3.deleteObject(delete -> delete.bucket(bucket).key(prefix + name));
      return true;
    } catch (S3Exception e) {
      if (e.statusCode() != HTTP_NOT_FOUND
          || "NoSuchBucket".equals(e.awsErrorDetails().errorCode())) {
        throw e;
      }
      return false;
    }
  }

  private <T> T call(String action, String name, Supplier<T> call) throws IOException {
    try {
      return call.get();
    } catch (SdkException | UncheckedIOException e) {
      throw new IOException(
          "cannot %s %s%s: %s".formatted(action, this, name, why(String.valueOf(e.getMessage()))),
          e);
    }
  }

  private static String why(String message) {
    if (message.contains("PKIX path building failed")) {
      return "the certificate of the server is from an unknown authority. Set AWS_CA_BUNDLE to a PEM file with that authority; on Kubernetes, set repository.caConfigMapName";
    }
    int failures = message.indexOf(" : [");
    if (!message.startsWith("Unable to load credentials") || failures < 0) {
      return message;
    }
    return SOURCE
        .splitAsStream(message.substring(failures).replaceFirst("]$", ""))
        .filter(failure -> !failure.isEmpty() && !UNUSED.matcher(failure).find())
        .collect(
            Collectors.joining(
                "; ",
                "found no credentials. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or repair the source that you use: ",
                ""));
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
