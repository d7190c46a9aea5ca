package io.ternmq.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ternmq.backup.BackupStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every issuer here is a mock on the loopback address. AWS' SDK reads the process's environment, so the tests override
 * it with system properties.
 */
@Isolated
class S3CredentialsTest {
    private static final String ROLES = "/latest/meta-data/iam/security-credentials/";
    private static final String RELATIVE_URI = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI";
    private static final String FULL_URI = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
    private static final String TOKEN = "AWS_CONTAINER_AUTHORIZATION_TOKEN";
    private static final S3Address AMAZON = S3Address.parse("s3+https://shop.s3.eu-west-1.amazonaws.com/tern");
    private static final String PROFILES = """
            [default]
            aws_access_key_id = first
            aws_secret_access_key = one
            aws_session_token = token

            [profile backup] # nightly
            aws_access_key_id = second ; rotated in May
            aws_secret_access_key = "two"
            """;

    @TempDir
    Path folder;

    private final AtomicLong nowMs = new AtomicLong();
    private final AtomicInteger issued = new AtomicInteger();
    private final AtomicInteger throttledCount = new AtomicInteger();
    private final Properties before = (Properties) System.getProperties().clone();
    private HttpServer issuer;

    @BeforeEach
    void start() throws IOException {
        issuer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer.createContext("/latest", this::serveMetadata);
        issuer.createContext("/v2/credentials/task-1", call -> issue(call, "task"));
        issuer.createContext("/v1/credentials", this::servePodIdentity);
        issuer.createContext("/", this::serveSts);
        issuer.start();
        System.setProperty("aws.ec2MetadataServiceEndpoint", origin());
        System.setProperty("aws.containerServiceEndpoint", origin());
        System.setProperty("aws.sharedCredentialsFile", folder.resolve("none").toString());
        System.setProperty("aws.configFile", folder.resolve("none").toString());
    }

    @AfterEach
    void stop() {
        issuer.stop(0);
        System.setProperties(before);
    }

    private Instant expiration() {
        return Instant.ofEpochMilli(nowMs.get()).plus(Duration.ofHours(1));
    }

    private void serveMetadata(HttpExchange call) throws IOException {
        String request = call.getRequestMethod() + " " + call.getRequestURI();
        if (throttledCount.getAndDecrement() > 0) {
            MockBucket.respond(call, 429, "");
        } else if (request.equals("PUT /latest/api/token")
                && call.getRequestHeaders().containsKey("X-aws-ec2-metadata-token-ttl-seconds")) {
            MockBucket.respond(call, 200, "session");
        } else if (!"session".equals(call.getRequestHeaders().getFirst("X-aws-ec2-metadata-token"))) {
            MockBucket.respond(call, 401, "");
        } else if (request.equals("GET " + ROLES)) {
            MockBucket.respond(call, 200, "backup\n");
        } else {
            MockBucket.respond(call, request.equals("GET " + ROLES + "backup") ? 200 : 404, """
                    {"Code": "Success", "AccessKeyId": "key-%d", "SecretAccessKey": "s", "Token": "a\\/b",
                     "Expiration": "%s"}""".formatted(
                            issued.incrementAndGet(), expiration()));
        }
    }

    private void servePodIdentity(HttpExchange call) throws IOException {
        String token = String.valueOf(call.getRequestHeaders().getFirst("Authorization"));
        if (token.startsWith("valid-")) {
            issue(call, token);
        } else {
            MockBucket.respond(call, 400, "Service account token cannot be empty");
        }
    }

    private void issue(HttpExchange call, String key) throws IOException {
        issued.incrementAndGet();
        MockBucket.respond(call, 200, """
                {"AccessKeyId": "%s", "SecretAccessKey": "s", "Token": "t", "Expiration": "%s"}""".formatted(key, expiration()));
    }

    private void serveSts(HttpExchange call) throws IOException {
        String form = new String(call.getRequestBody().readAllBytes(), UTF_8);
        String start = "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn=arn%3Arole%2Fbackup"
                + "&RoleSessionName=ternmq&WebIdentityToken=valid-";
        if (!form.startsWith(start)) {
            MockBucket.respond(
                    call,
                    400,
                    "<ErrorResponse><Error><Code>InvalidIdentityToken</Code><Message>No such identity</Message></Error></ErrorResponse>");
            return;
        }
        MockBucket.respond(call, 200, """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>key-%s</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
                <Expiration>%s</Expiration></Credentials>
                <AssumedRoleUser><Arn>arn:aws:sts::123456789012:assumed-role/backup/ternmq</Arn></AssumedRoleUser>
                </AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""".formatted(form.substring(start.length()), expiration()));
    }

    private String auth(String kind) {
        return "auth=" + kind + "&auth-endpoint=" + origin();
    }

    private String origin() {
        return "http://127.0.0.1:" + issuer.getAddress().getPort();
    }

    private S3Credentials.Source source(String query, Map<String, String> environment) {
        return S3Credentials.source(S3Address.parse("s3+http://127.0.0.1:1/bucket?" + query), environment, nowMs::get);
    }

    @Test
    void theOldCredentialsServeWhileARenewalStallsOrFailsUntilTheyExpire() throws IOException {
        var old = new S3Credentials("old", "s", "t");
        var stall = new Semaphore(0);
        var credentials = new TemporaryCredentials(
                () -> {
                    if (issued.incrementAndGet() == 1) {
                        return new TemporaryCredentials.Issued(old, expiration());
                    }
                    stall.acquireUninterruptibly();
                    throw new IOException("the issuer is down");
                },
                nowMs::get);
        assertThat(credentials.get()).isEqualTo(old);

        nowMs.set(Duration.ofMinutes(57).toMillis());
        assertThat(credentials.get()).isEqualTo(old);
        assertThat(credentials.get()).isEqualTo(old);
        await().until(() -> issued.get() == 2);
        stall.release(Integer.MAX_VALUE);
        await().until(() -> {
            nowMs.addAndGet(5_000);
            return credentials.get().equals(old) && issued.get() == 3;
        });

        nowMs.set(Duration.ofMinutes(60).toMillis());
        assertThatThrownBy(credentials::get).hasMessage("the issuer is down");
    }

    @Test
    void instanceCredentialsSignRequestsAndAreRenewedBeforeTheyExpire() throws IOException {
        throttledCount.set(1);
        try (var bucket = new MockBucket()) {
            BackupStore store = BackupStore.of(bucket.destination("&" + auth("instance")), nowMs::get);
            for (int minutes : new int[] {0, 50, 57}) {
                nowMs.set(Duration.ofMinutes(minutes).toMillis());
                assertThat(store.list("")).isEmpty();
            }

            assertThat(bucket.requests)
                    .allMatch(headers -> "a/b".equals(headers.getFirst("x-amz-security-token")))
                    .map(headers -> headers.getFirst("Authorization").replaceAll(".*Credential=|/.*", ""))
                    .containsExactly("key-1", "key-1", "key-2");
        }
    }

    @Test
    void aWebIdentityIsRenewedWithTheRotatedToken() throws IOException {
        Path token = Files.writeString(folder.resolve("token"), "valid-1\n");
        S3Credentials.Source source = source(
                auth("web-identity"),
                Map.of("AWS_ROLE_ARN", "arn:role/backup", "AWS_WEB_IDENTITY_TOKEN_FILE", token.toString()));
        assertThat(source.get()).isEqualTo(new S3Credentials("key-1", "s", "t"));

        Files.writeString(token, "hunter2");
        nowMs.set(Duration.ofHours(1).toMillis());
        assertThatThrownBy(source::get)
                .hasMessageContainingAll("HTTP 400", "No such identity")
                .hasMessageNotContaining("hunter2");
        Files.writeString(token, "valid-2");
        assertThat(source.get().accessKey()).isEqualTo("key-2");
    }

    @Test
    void anEcsTaskGetsItsRoleFromThePathInItsEnvironment() throws IOException {
        assertThat(source(auth("container"), Map.of(RELATIVE_URI, "/v2/credentials/task-1"))
                        .get())
                .isEqualTo(new S3Credentials("task", "s", "t"));
        assertThatThrownBy(source(auth("container"), Map.of(RELATIVE_URI, "/v2/credentials/hunter2"))::get)
                .hasMessageContaining("HTTP 400")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void aPodIdentityIsRenewedWithTheRotatedToken() throws IOException {
        Path token = Files.writeString(folder.resolve("token"), "valid-1\n");
        S3Credentials.Source source = source(
                auth("container"),
                Map.of(FULL_URI, origin() + "/v1/credentials", TOKEN + "_FILE", token.toString(), TOKEN, "unused"));
        assertThat(source.get()).isEqualTo(new S3Credentials("valid-1", "s", "t"));

        Files.writeString(token, "valid-2");
        assertThat(source.get().accessKey()).isEqualTo("valid-1");
        nowMs.set(Duration.ofMinutes(57).toMillis());
        assertThat(source.get().accessKey()).isEqualTo("valid-2");
    }

    @Test
    void aContainersTokenGoesOnlyToTheHostThatBothItsEnvironmentAndTheUrlName() throws IOException {
        try (var other = new MockBucket()) {
            String elsewhere = other.destination("").replaceAll("s3\\+|/tern.*", "");

            assertThatThrownBy(source(auth("container"), Map.of(FULL_URI, elsewhere + "/v1", TOKEN, "valid-1"))::get)
                    .hasMessageContaining("the scheme, host and port of " + FULL_URI);
            assertThatThrownBy(source(auth("container"), Map.of(RELATIVE_URI, elsewhere.replace("http://", "@")))::get)
                    .hasMessageContaining("invalid path");
            assertThatThrownBy(
                            source(auth("container"), Map.of(RELATIVE_URI, "/v1/credentials", TOKEN, "valid-1"))::get)
                    .hasMessageContaining("HTTP 400");
            assertThat(other.requests).isEmpty();
            assertThat(issued).hasValue(0);
        }
    }

    @Test
    void onlyAmazonGetsTheMachinesRoleWithoutAParameter() throws IOException {
        Map<String, String> keys = Map.of("AWS_ACCESS_KEY_ID", "a", "AWS_SECRET_ACCESS_KEY", "b");

        assertThat(S3Credentials.source(AMAZON, keys, nowMs::get).get().accessKey())
                .isEqualTo("a");
        for (String host : List.of("127.0.0.1", "ec2-1.compute.amazonaws.com", "s3.amazonaws.com.test")) {
            S3Address other = S3Address.parse("s3+https://" + host + "/bucket");
            assertThatThrownBy(S3Credentials.source(other, Map.of(), nowMs::get)::get)
                    .hasMessageContaining("AWS_ACCESS_KEY_ID");
        }
        assertThat(issued).hasValue(0);
        assertThat(S3Credentials.source(AMAZON, Map.of(), nowMs::get).get())
                .isEqualTo(new S3Credentials("key-1", "s", "a/b"));

        System.setProperty("aws.disableEc2Metadata", "true");
        assertThatThrownBy(S3Credentials.source(AMAZON, Map.of(), nowMs::get)::get)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("AWS_ACCESS_KEY_ID");

        issuer.createContext("/v2/credentials/hunter2", call -> MockBucket.respond(call, 404, ""));
        System.setProperty("aws.containerCredentialsPath", "/v2/credentials/hunter2");
        assertThatThrownBy(S3Credentials.source(AMAZON, Map.of(), nowMs::get)::get)
                .hasMessageContaining("not found")
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"web identity", "profile", "container"})
    void aConfiguredSourceThatFailsIsAskedAgainInsteadOfTheInstance(String kind) throws IOException {
        nowMs.set(Instant.now().toEpochMilli()); // the SDK has its own clock
        Path token = Files.writeString(folder.resolve("token"), "rejected");
        Path profile = Files.writeString(folder.resolve("profile"), "[default]\nregion = eu-west-1\n");
        System.setProperty("aws.sharedCredentialsFile", profile.toString());
        System.setProperty("aws.endpointUrlSts", origin());
        System.setProperty("aws.region", "eu-west-1");
        switch (kind) {
            case "web identity" -> {
                System.setProperty("aws.webIdentityTokenFile", token.toString());
                System.setProperty("aws.roleArn", "arn:role/backup");
                System.setProperty("aws.roleSessionName", "ternmq");
            }
            case "profile" -> Files.writeString(profile, """
                    [default]
                    role_arn = arn:role/backup
                    role_session_name = ternmq
                    web_identity_token_file = %s
                    """.formatted(token));
            default -> {
                System.setProperty("aws.containerCredentialsFullUri", origin() + "/v1/credentials");
                System.setProperty("aws.containerAuthorizationTokenFile", token.toString());
            }
        }
        S3Credentials.Source source = S3Credentials.source(AMAZON, Map.of(), nowMs::get);

        assertThatThrownBy(source::get).hasMessageContaining(kind);
        Files.writeString(token, "valid-back");
        assertThat(source.get().accessKey()).endsWith("back");
    }

    @Test
    void noSourceFallsBackToAnother() {
        Map<String, String> keys = Map.of("AWS_ACCESS_KEY_ID", "a", "AWS_SECRET_ACCESS_KEY", "b");

        assertThatThrownBy(source(auth("web-identity"), keys)::get).hasMessageContaining("AWS_ROLE_ARN");
        assertThatThrownBy(source(auth("container"), keys)::get).hasMessageContaining(RELATIVE_URI);
        assertThatThrownBy(source("region=eu-1", Map.of())::get).hasMessageContaining("AWS_ACCESS_KEY_ID");
    }

    @ParameterizedTest
    @ValueSource(strings = {"auth=instance", "auth=container", "auth=web-identity"})
    void anIssuerHasNoDefaultAddress(String query) {
        assertThatThrownBy(() -> S3Address.parse("s3+http://127.0.0.1:1/bucket?" + query))
                .hasMessageContaining("no default address");
    }

    @Test
    void profilesAreNeverMixed() throws IOException {
        Path file = Files.writeString(folder.resolve("credentials"), PROFILES);
        var backup = new S3Credentials("second", "two", "");

        assertThat(source("credentials=" + file, Map.of()).get()).isEqualTo(new S3Credentials("first", "one", "token"));
        assertThat(source("credentials=" + file, Map.of("AWS_PROFILE", "backup"))
                        .get())
                .isEqualTo(backup);
        assertThat(source("profile=backup", Map.of("AWS_SHARED_CREDENTIALS_FILE", file.toString()))
                        .get())
                .isEqualTo(backup);
        assertThatThrownBy(source("credentials=" + file + "&profile=shop", Map.of())::get)
                .hasMessageContaining("one of backup, default");
    }

    @Test
    void theOnlyProfileNeedsNoName() throws IOException {
        Path file = Files.writeString(folder.resolve("credentials"), PROFILES.substring(PROFILES.indexOf("[profile")));

        assertThat(source("credentials=" + file, Map.of()).get().accessKey()).isEqualTo("second");
    }

    @Test
    void twoValuesInOneProfileAreRejected() throws IOException {
        Path file = Files.writeString(folder.resolve("credentials"), PROFILES + "aws_access_key_id = third\n");

        assertThatThrownBy(source("credentials=" + file, Map.of())::get).hasMessageContaining("line 9");
    }
}
