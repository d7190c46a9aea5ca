package io.ternmq.s3;

import io.ternmq.backup.SecretText;
import io.ternmq.s3.TemporaryCredentials.Issued;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.Credentials;

/**
 * Gets credentials through AWS' SDK: from EC2's instance metadata service (IMDSv2), or from AWS STS. Each call has a
 * provider of its own, because {@link TemporaryCredentials} is the cache.
 */
final class CredentialsIssuer {
    private static final String ROLE = "AWS_ROLE_ARN";
    private static final String TOKEN_FILE = "AWS_WEB_IDENTITY_TOKEN_FILE";
    private static final int INSTANCE_TRIES_MAX = 4;
    private static final long INSTANCE_RETRY_MS = 250;
    private static final Duration STS_SILENCE = Duration.ofSeconds(10);

    private final String origin;

    CredentialsIssuer(String endpoint) {
        this.origin = endpoint.replaceFirst("/$", "");
    }

    /** The SDK repeats a failed request to STS, but not this one. */
    Issued ofInstance() throws IOException {
        for (int tries = 1; ; tries++) {
            try (var provider = InstanceProfileCredentialsProvider.builder()
                    .endpoint(origin)
                    .profileFile(sdkSettings())
                    .profileName("default")
                    .build()) {
                return issued(provider::resolveCredentials);
            } catch (IOException failed) {
                if (tries == INSTANCE_TRIES_MAX) {
                    throw failed;
                }
            }
            try {
                TimeUnit.MILLISECONDS.sleep(tries * INSTANCE_RETRY_MS); // the service throttles an instance's requests
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }
    }

    /** Reads the token each time, because Kubernetes rotates it. */
    Issued ofWebIdentity(Map<String, String> environment) throws IOException {
        String role = environment.getOrDefault(ROLE, "");
        String file = environment.getOrDefault(TOKEN_FILE, "");
        if (role.isEmpty() || file.isEmpty()) {
            throw new IOException(
                    "credentials: missing (expected: " + ROLE + " and " + TOKEN_FILE + " in the environment)");
        }
        String token = SecretText.read(TOKEN_FILE, Path.of(file)).strip();
        return issued(() -> {
            try (StsClient sts = sts()) {
                Credentials keys = sts.assumeRoleWithWebIdentity(request -> request.roleArn(role)
                                .roleSessionName(environment.getOrDefault("AWS_ROLE_SESSION_NAME", "ternmq"))
                                .webIdentityToken(token))
                        .credentials();
                return AwsSessionCredentials.builder()
                        .accessKeyId(keys.accessKeyId())
                        .secretAccessKey(keys.secretAccessKey())
                        .sessionToken(keys.sessionToken())
                        .expirationTime(keys.expiration())
                        .build();
            }
        });
    }

    /** Sets each option with which the environment could make the client contact another host than the endpoint. */
    private StsClient sts() {
        return StsClient.builder()
                .endpointOverride(URI.create(origin))
                .region(Region.AWS_GLOBAL)
                .fipsEnabled(false)
                .dualstackEnabled(false)
                .defaultsMode(DefaultsMode.STANDARD)
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .overrideConfiguration(client -> client.defaultProfileFile(sdkSettings()))
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .proxyConfiguration(proxy -> proxy.useEnvironmentVariablesValues(false))
                        .connectionTimeout(STS_SILENCE)
                        .socketTimeout(STS_SILENCE))
                .build();
    }

    /** Stands in for {@code ~/.aws/config}, which must not affect a source that the URL names. */
    private static ProfileFile sdkSettings() {
        return ProfileFile.builder()
                .type(ProfileFile.Type.CONFIGURATION)
                .content("[default]\nec2_metadata_v1_disabled = true\n")
                .build();
    }

    private Issued issued(Supplier<AwsCredentials> request) throws IOException {
        AwsCredentials keys = resolve(origin, request);
        return new Issued(
                convert(keys),
                keys.expirationTime()
                        .orElseThrow(() -> new IOException(
                                "credentials: the response of " + origin + " has no valid Expiration")));
    }

    static S3Credentials convert(AwsCredentials keys) throws IOException {
        String token = keys instanceof AwsSessionCredentials session ? session.sessionToken() : "";
        S3Credentials.requirePrintable("the issued key", keys.accessKeyId());
        S3Credentials.requirePrintable("the issued token", token);
        return new S3Credentials(keys.accessKeyId(), keys.secretAccessKey(), token);
    }

    static <T> T resolve(String source, Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (RuntimeException failed) { // not passed on as the cause, which may quote a secret
            throw new IOException("credentials: none from " + source + describe(failed));
        }
    }

    /** Omits the messages of parsers, and the path of an ECS task's credentials, which is all that protects them. */
    private static String describe(Throwable failure) {
        StringBuilder text = new StringBuilder();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SdkServiceException rejected) {
                text.append(": HTTP ").append(rejected.statusCode());
            }
            boolean isSafe = cause instanceof SdkException
                    || cause instanceof SocketException
                    || cause instanceof InterruptedIOException
                    || cause instanceof UnknownHostException;
            if (isSafe && cause.getMessage() != null) {
                text.append(": ").append(cause.getMessage());
            } else if (cause.getCause() == null && !isSafe) {
                text.append(": ").append(cause.getClass().getSimpleName());
            }
        }
        return SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI
                .getStringValue()
                .filter(path -> !path.isEmpty())
                .map(path -> text.toString().replace(path, "/..."))
                .orElse(text.toString());
    }
}
