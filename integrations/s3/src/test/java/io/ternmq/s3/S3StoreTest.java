package io.ternmq.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.Backup;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.TernMQ;
import io.ternmq.backup.BackupCatalog;
import io.ternmq.backup.BackupStore;
import io.ternmq.backup.Restore;
import io.ternmq.fixtures.SeaweedFs;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.EpochClock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("try") // locks are only held
class S3StoreTest {
    private static final EpochClock CLOCK = System::currentTimeMillis;
    private static final S3Credentials KEYS = new S3Credentials("tester", "se/cr+et", "");

    @TempDir
    private static Path folder;

    private static SeaweedFs server;

    @BeforeAll
    static void start() throws IOException {
        assumeTrue(SeaweedFs.isInstalled(), "SeaweedFS (weed) is not on the PATH");
        server = new SeaweedFs(folder, "tester", "se/cr+et");
        Files.writeString(
                folder.resolve("keys"), "[default]\naws_access_key_id = tester\naws_secret_access_key = se/cr+et\n");
        Files.writeString(folder.resolve("wrong"), "AWS_ACCESS_KEY_ID=tester\nAWS_SECRET_ACCESS_KEY=guess\n");
        URI bucket = URI.create(server.origin() + "/backups");
        var signature = new S3Signature("us-east-1", () -> KEYS);
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        await().atMost(Duration.ofMinutes(3)).ignoreExceptions().until(() -> {
            HttpRequest create = signature.sign("PUT", bucket, Map.of(), new byte[0], 0, CLOCK.time());
            http.send(create, HttpResponse.BodyHandlers.discarding());
            store("ready").put("probe", new byte[1], 1);
            return true;
        });
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void onlyTheFirstWriterCreatesAFile() throws IOException {
        assertThat(store("once").create("fence", new byte[] {1})).isTrue();
        assertThat(store("once").create("fence", new byte[] {2})).isFalse();

        assertThat(store("once").get("fence", 1)).containsExactly(1);
    }

    @Test
    void theServerConfirmsItsEncryptionAndDecryptsForAnyReader() throws IOException {
        BackupStore.of(destination("sse", "keys") + "&sse=AES256", CLOCK).put("piece", new byte[] {7}, 1);

        assertThat(store("sse").get("piece", 1)).containsExactly(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "encrypted"})
    void aQueueIsBackedUpIncrementallyPrunedVerifiedAndRestored(String kind) throws IOException {
        Path key = Files.writeString(folder.resolve("backup.key"), "1".repeat(64));
        String url = destination("site=a/" + kind, "keys") + (kind.equals("plain") ? "" : "&encryption-key=" + key);
        byte[] large = new byte[3 << 20];
        new Random(1).nextBytes(large);
        try (TernMQ mq = TernMQ.at("file:" + folder.resolve("old-" + kind))
                .set("backup.destination", url)
                .set("backup.keep", "1")
                .open()) {
            Producer producer = mq.producer().open();
            for (int i = 0; i < 4; i++) {
                producer.send(Message.to("orders").body(large));
            }
            mq.admin().backup();
            producer.send(Message.to("orders").body("small"));
            Backup second = mq.admin().backup();

            assertThat(second.copiedBytes()).isLessThan(100_000);
            assertThat(second.destination()).isEqualTo("s3+" + server.origin() + "/backups/site=a/" + kind + "/");
            assertThat(mq.admin().backups()).containsExactly(second);
        }

        BackupStore store = BackupStore.of(url, CLOCK);
        assertThat(new BackupCatalog(store).verify(null, bytes -> {}))
                .allMatch(backup -> backup.problems().isEmpty());
        assertThat(store("site=a").list("")).isEmpty();
        Restore.of(store, null, Restore.EVERYTHING)
                .into(folder.resolve("new-" + kind), new Restore.Options(new byte[0], 0, CLOCK, bytes -> {}));
        try (TernMQ mq = TernMQ.at("file:" + folder.resolve("new-" + kind)).open()) {
            assertThat(mq.admin().topic("orders").orElseThrow().messages()).isEqualTo(5);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"bucket", "encrypted-bucket", "directory", "encrypted-directory"})
    void aStoreFindsAFileAndTheNamesAfterIt(String kind) throws IOException {
        String key = "encryption-key=" + Files.writeString(folder.resolve("names.key"), "1".repeat(64));
        String plain = kind.endsWith("bucket") ? destination(kind, "keys") : folder.resolve(kind) + "";
        String separator = kind.endsWith("bucket") ? "&" : "?";
        BackupStore store = BackupStore.of(kind.startsWith("encrypted") ? plain + separator + key : plain, CLOCK);
        assertThat(store.exists("file-0")).isFalse();
        try (Closeable lock = store.lock()) {
            for (int i = 4; i >= 0; i--) {
                store.put("file-" + i, new byte[9], i);
            }
            store.put("other", new byte[1], 1);
        }

        assertThat(store.exists("file-0")).isTrue();
        assertThat(store.exists("file-4")).isTrue();
        assertThat(store.exists("file-")).isFalse();
        assertThat(store.namesAfter("file-", "", 1)).containsExactly("file-0");
        assertThat(store.namesAfter("file-", "file-1", 2)).containsExactly("file-2", "file-3");
        assertThat(store.namesAfter("file-", "file-2x", Integer.MAX_VALUE)).containsExactly("file-3", "file-4");
        assertThat(store.namesAfter("file-", "file-4", 5)).isEmpty();
    }

    @Test
    void aListingHasEveryPage() throws IOException {
        BackupStore store = store("many");
        for (int i = 0; i < 7; i++) {
            store.put("file-" + i, new byte[9], i);
        }
        var client = new S3Client(S3Address.parse(destination("many", "keys")), () -> KEYS, CLOCK);

        assertThat(client.list("file", "", 100, 2))
                .extracting(S3Client.Listed::bytes)
                .containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L);
        store.delete(List.of("file-0", "never-there"));
        assertThatThrownBy(() -> store.get("file-0", 10)).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void aSecondWriterIsRejectedUnlessItOutranksTheFirstWhichThenChangesNothing() throws IOException {
        var aheadMs = new AtomicLong();
        BackupStore first = BackupStore.of(destination("locked", "keys"), () -> CLOCK.time() + aheadMs.get());
        BackupStore second = store("locked");
        try (Closeable lock = first.lock(new Ranked("old", ""))) {
            aheadMs.set(Duration.ofMinutes(2).toMillis()); // the next request renews the lock
            first.put("old", new byte[1], 1);
            assertThat(second.list("backup.lock")).hasSize(1);
            assertThatThrownBy(second::lock).hasMessageStartingWith("another backup is running");
            assertThatThrownBy(() -> second.lock(new Ranked("new", "other")))
                    .hasMessageStartingWith("another backup is running");

            try (Closeable taken = second.lock(new Ranked("new", "old"))) {
                second.put("new", new byte[1], 1);
                assertThatThrownBy(() -> first.delete(List.of("new"))).hasMessageContaining("the lock is lost");
            }
            aheadMs.set(Duration.ofMinutes(4).toMillis()); // a renewal does not bring the lock back
            assertThatThrownBy(() -> first.put("new", new byte[2], 2)).hasMessageContaining("the lock is lost");
            assertThatThrownBy(() -> first.delete(List.of("new"))).hasMessageContaining("the lock is lost");
        }
        first.lock().close();
        assertThat(first.list("")).isEqualTo(Map.of("old", 1L, "new", 1L));
    }

    private record Ranked(String holder, String outranked) implements BackupStore.Claim {
        @Override
        public boolean outranks(String other) {
            return other.equals(outranked);
        }
    }

    @Test
    void wrongCredentialsAndAMissingBucketAreNamed() {
        assertThatThrownBy(
                        () -> BackupStore.of(destination("x", "wrong"), CLOCK).lock())
                .hasMessageContaining("HTTP 403, SignatureDoesNotMatch")
                .hasMessageNotContaining("guess");
        assertThatThrownBy(() -> BackupStore.of(destination("x", "none"), CLOCK).lock())
                .hasMessageContaining("expected: a readable file");
        assertThatThrownBy(() -> BackupStore.of(destination("x", "keys").replace("/backups/", "/other/"), CLOCK)
                        .lock())
                .hasMessageContaining("NoSuchBucket");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3://bucket/secret",
                "s3+http://127.0.0.1",
                "s3+http://me:secret@127.0.0.1/bucket",
                "s3+http://127.0.0.1/bucket/../secret",
                "s3+http://127.0.0.1/bucket?key=secret"
            })
    void anInvalidAddressIsRejectedWithoutRepeatingIt(String destination) {
        assertThatThrownBy(() -> BackupStore.of(destination, CLOCK))
                .hasMessageStartingWith("destination: ")
                .hasMessageNotContaining("secret");
    }

    private static String destination(String prefix, String credentials) {
        return "s3+" + server.origin() + "/backups/" + prefix + "?region=eu-1&credentials="
                + folder.resolve(credentials);
    }

    private static BackupStore store(String prefix) {
        return BackupStore.of(destination(prefix, "keys"), CLOCK);
    }
}
