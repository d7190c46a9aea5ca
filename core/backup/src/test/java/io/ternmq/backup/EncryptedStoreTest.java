package io.ternmq.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.broker.account.Authentication;
import io.ternmq.protocol.access.SecretKeys;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("try") // locks are only held
class EncryptedStoreTest {
    private static final String MANIFEST = "backup-20260101T000000000Z.manifest";
    private static final int CHUNK = 16 * 1024;

    @TempDir
    Path folder;

    @BeforeEach
    void writeKeys() throws IOException {
        Files.writeString(folder.resolve("key"), "A".repeat(43) + "=\r\n", StandardCharsets.UTF_16);
        Files.writeString(folder.resolve("other"), "1".repeat(64) + "\n");
        Files.writeString(folder.resolve("password"), "hunter2\n");
    }

    private BackupStore store(String key) {
        return BackupStore.of(
                folder.resolve("backups") + (key.isEmpty() ? "" : "?encryption-key=" + folder.resolve(key)), () -> 0);
    }

    private byte[] put(String key, String name, int length) throws IOException {
        byte[] bytes = new byte[length + 1];
        new Random(length).nextBytes(bytes);
        BackupStore store = store(key);
        try (Closeable lock = store.lock()) {
            store.put(name, bytes, length);
        }
        return Arrays.copyOf(bytes, length);
    }

    private Path file(String name) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("backups"))) {
            return files.filter(file -> file.getFileName().toString().startsWith(name))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, CHUNK - 1, CHUNK, CHUNK + 1, 3 * CHUNK})
    void aFileIsReadListedAndDeletedAsIfItWerePlain(int length) throws IOException {
        byte[] bytes = put("key", "one", length);
        BackupStore store = store("key");

        assertThat(store.get("one", length)).isEqualTo(bytes);
        assertThat(store.list("")).isEqualTo(Map.of("one", (long) length));
        store.delete(List.of("one"));
        assertThat(store.list("")).isEmpty();
    }

    @Test
    void aPassingErrorFailsTheCopyOfTheAccessKeyInsteadOfLeavingItOut() throws IOException {
        byte[] key = new byte[SecretKeys.KEY_BYTES];
        String fingerprint = Authentication.keyFingerprint(key);
        BackupStore store = store("key");
        try (Closeable lock = store.lock()) {
            for (AdminException.Kind kind : List.of(AdminException.Kind.BUSY, AdminException.Kind.UNAVAILABLE)) {
                BackupAdmin failing = server(publicKey -> {
                    throw new AdminException(kind, "no-leader", "an election is running");
                });
                assertThatThrownBy(() -> AccessKeyCopy.write(failing, store, fingerprint))
                        .hasMessage("cannot copy access.key: an election is running");
            }
            BackupAdmin server = server(publicKey -> AccessKeyCopy.wrap(key, publicKey));
            assertThatThrownBy(() -> AccessKeyCopy.write(server, store, "of another key"))
                    .hasMessageContaining("was replaced");
            AccessKeyCopy.write(server, store, fingerprint);
        }
        assertThat(AccessKeyCopy.read(store, fingerprint)).isEqualTo(key);
        assertThat(AccessKeyCopy.read(store, "of another key")).isEmpty();

        Path copy = file("access-");
        Files.delete(copy);
        Files.createDirectory(copy);
        assertThatThrownBy(() -> AccessKeyCopy.read(store, fingerprint)).isInstanceOf(IOException.class);
    }

    private static BackupAdmin server(UnaryOperator<byte[]> wrappedAccessKey) {
        return (BackupAdmin) Proxy.newProxyInstance(
                BackupAdmin.class.getClassLoader(),
                new Class<?>[] {BackupAdmin.class},
                (proxy, method, arguments) -> wrappedAccessKey.apply((byte[]) arguments[0]));
    }

    @Test
    void theDestinationHoldsNoPlaintext() throws IOException {
        byte[] bytes = put("key", "one", 100);

        assertThat(Files.readString(file("one"), StandardCharsets.ISO_8859_1))
                .doesNotContain(new String(bytes, 0, 16, StandardCharsets.ISO_8859_1));
    }

    @Test
    void aChangedByteCostsOneChunkAndIsNeverReturned() throws IOException {
        byte[] expected = put("key", "one", 3 * CHUNK);
        byte[] sealed = Files.readAllBytes(file("one"));
        sealed[CHUNK + 500] ^= 1;
        Files.write(file("one"), sealed);

        Arrays.fill(expected, CHUNK, 2 * CHUNK, (byte) 0);
        assertThat(store("key").get("one", 3 * CHUNK)).isEqualTo(expected);
    }

    @Test
    void aFileUnderAnotherNameYieldsNothing() throws IOException {
        put("key", "one", 100);
        put("key", "two", 100);
        Files.write(file("two"), Files.readAllBytes(file("one")));

        assertThat(store("key").get("two", 100)).containsOnly(0);
    }

    @Test
    void aMissingOrWrongKeyIsNamed() throws IOException {
        put("key", MANIFEST, 10);

        assertThatThrownBy(() -> new BackupCatalog(store("")).list()).hasMessageContaining("are encrypted; add");
        assertThatThrownBy(() -> new BackupCatalog(store("other")).prune(1)).hasMessageContaining("holds the key");
        assertThatThrownBy(store("absent")::lock).hasMessageContaining("expected: a readable file");
        assertThatThrownBy(store("password")::lock)
                .hasMessageContaining("32 random bytes")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void plainBackupsAreReadOnlyWithoutAKey() throws IOException {
        byte[] bytes = put("", MANIFEST, 10);

        assertThat(folder.resolve("backups").resolve(MANIFEST)).hasBinaryContent(bytes);
        assertThat(store("").get(MANIFEST, 10)).isEqualTo(bytes);
        assertThatThrownBy(() -> new BackupCatalog(store("key")).list()).hasMessageContaining("are not encrypted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"?encrytion-key=k", "?encryption-key=", "?encryption-key=a&encryption-key=b"})
    void aMisspelledParameterIsRejected(String query) {
        assertThatThrownBy(() -> BackupStore.of(folder + query, () -> 0)).hasMessageContaining("unknown parameter");
    }
}
