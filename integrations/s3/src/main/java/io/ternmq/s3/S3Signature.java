package io.ternmq.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;

/** Signs requests with AWS Signature Version 4, which also covers the body. */
final class S3Signature {
    private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
    private final String region;
    private final S3Credentials.Source source;

    S3Signature(String region, S3Credentials.Source source) {
        this.region = region;
        this.source = source;
    }

    /** @param uri with its path and query encoded */
    HttpRequest sign(String method, URI uri, Map<String, String> headers, byte[] body, int length, long nowMs)
            throws IOException {
        S3Credentials keys = source.get();
        AwsCredentialsIdentity identity = keys.token().isEmpty()
                ? AwsCredentialsIdentity.create(keys.accessKey(), keys.secretKey())
                : AwsSessionCredentialsIdentity.create(keys.accessKey(), keys.secretKey(), keys.token());
        SdkHttpRequest.Builder unsigned =
                SdkHttpRequest.builder().method(SdkHttpMethod.fromValue(method)).uri(uri);
        headers.forEach(unsigned::putHeader);
        SignedRequest signed = signer.sign(signing -> signing.identity(identity)
                .request(unsigned.build())
                .payload(() -> new ByteArrayInputStream(body, 0, length))
                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                .putProperty(AwsV4HttpSigner.REGION_NAME, region)
                .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)
                .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, Clock.fixed(Instant.ofEpochMilli(nowMs), ZoneOffset.UTC)));
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.ofByteArray(body, 0, length));
        signed.request().forEachHeader((name, values) -> {
            if (!name.equalsIgnoreCase("Host")) { // which the HTTP client sets itself
                values.forEach(value -> request.header(name, value));
            }
        });
        return request.build();
    }
}
