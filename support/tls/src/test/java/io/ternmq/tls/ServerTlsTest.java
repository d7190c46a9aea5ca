package io.ternmq.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.pem.Reloading;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerTlsTest {
    private static final long NOW_MS = 1_800_000_000_000L;

    @TempDir
    private Path folder;

    @Test
    void aSelfSignedCertificateIsOneThatItsKeyHasSigned() throws GeneralSecurityException {
        X509Certificate certificate = ServerIdentity.selfSigned(NOW_MS).chain().get(0);

        assertThatCode(() -> certificate.verify(certificate.getPublicKey())).doesNotThrowAnyException();
        assertThat(certificate.getNotBefore().toInstant()).isBefore(Instant.ofEpochMilli(NOW_MS));
        assertThat(certificate.getNotAfter().toInstant())
                .isEqualTo(Instant.ofEpochMilli(NOW_MS + TimeUnit.DAYS.toMillis(3_650)));
        assertThat(certificate.getSubjectX500Principal().getName()).isEqualTo("CN=localhost");
        assertThat(certificate.getSubjectAlternativeNames())
                .extracting(name -> (Object) name.get(1))
                .isEqualTo(List.of("localhost", "127.0.0.1"));
    }

    @Test
    void twoRunsHaveDifferentCertificates() throws GeneralSecurityException {
        assertThat(ServerIdentity.selfSigned(NOW_MS).chain())
                .isNotEqualTo(ServerIdentity.selfSigned(NOW_MS).chain());
    }

    @Test
    void aNewCertificateIsTakenWithoutARestart() throws Exception {
        PemFiles files = PemFiles.make(folder, "server", NOW_MS);
        var loaded = new ReloadingIdentity(new TlsFiles(files.certificate(), files.key(), Optional.empty()), Set.of());
        var tls = new ServerTls(Optional.of(loaded), false);
        ServerIdentity old = tls.identity(NOW_MS);
        assertThat(tls.identity(NOW_MS + 60_000)).isSameAs(old);

        PemFiles next = PemFiles.make(folder, "next", NOW_MS);
        Files.move(next.certificate(), files.certificate(), StandardCopyOption.REPLACE_EXISTING);
        assertThat(loaded.status().rejectedRenewal()).isPresent();
        assertThat(tls.identity(NOW_MS + 120_000))
                .as("whose key is not there yet")
                .isSameAs(old);
        Files.move(next.key(), files.key(), StandardCopyOption.REPLACE_EXISTING);

        var nowMs = new AtomicLong(NOW_MS + 120_000);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> !tls.identity(nowMs.addAndGet(60_000)).chain().equals(old.chain()));
    }

    /** Opening a named pipe blocks until it has a writer, like a file on a hung disk. */
    @Test
    void aHandshakeDoesNotWaitForFilesThatHang() throws Exception {
        assumeTrue(OS.LINUX.isCurrentOs());
        PemFiles files = PemFiles.make(folder, "server", NOW_MS);
        var loaded = new ReloadingIdentity(new TlsFiles(files.certificate(), files.key(), Optional.empty()), Set.of());
        Files.delete(files.key());
        assertThat(new ProcessBuilder("mkfifo", files.key().toString()).start().waitFor())
                .isZero();

        assertThat(CompletableFuture.supplyAsync(() -> loaded.identity(NOW_MS))).succeedsWithin(Duration.ofSeconds(30));

        Files.newOutputStream(files.key()).close();
    }

    @Test
    void aCertificateThatIsNotValidYetDoesNotReplaceAValidOne() throws Exception {
        long nowMs = System.currentTimeMillis();
        PemFiles files = PemFiles.make(folder, "server", nowMs);
        var loaded = new ReloadingIdentity(new TlsFiles(files.certificate(), files.key(), Optional.empty()), Set.of());
        var tls = new ServerTls(Optional.of(loaded), false);
        ServerIdentity old = tls.identity(nowMs);

        var _ = PemFiles.make(folder, "server", nowMs + TimeUnit.DAYS.toMillis(2));

        assertThat(loaded.status().rejectedRenewal()).isPresent();
        assertThat(tls.identity(nowMs + 60_000)).isSameAs(old);
    }

    @Test
    void aRejectedRenewalIsTakenOnceItsFaultHasEnded() throws Exception {
        Path file = Files.writeString(folder.resolve("file"), "old");
        var isEarly = new AtomicBoolean(true);
        List<String> warnings = new ArrayList<>();
        var source = new Reloading.Source<String>() {
            @Override
            public List<Path> files() {
                return List.of(file);
            }

            @Override
            public String read() throws IOException {
                return Files.readString(file);
            }

            @Override
            public Optional<String> fault(String content) {
                return Optional.of("not valid yet").filter(fault -> content.equals("new") && isEarly.get());
            }
        };
        var reloading = new Reloading<>(source, new Reloading.Log(line -> {}, warnings::add));

        Files.writeString(file, "new");
        assertThat(List.of(reloading.reload(), reloading.reload())).containsOnly("old");
        assertThat(warnings).singleElement().asString().endsWith("not valid yet");

        isEarly.set(false);
        assertThat(reloading.reload()).isEqualTo("new");
        assertThat(reloading.rejection()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsOneFileWithCertificateAndKeyInEitherOrderAndAByteOrderMark(Charset charset) throws Exception {
        PemFiles files = PemFiles.make(folder, "server", NOW_MS);
        ServerIdentity expected = files.tls(false).identity(NOW_MS);
        String certificate = Files.readString(files.certificate());
        String key = Files.readString(files.key());

        for (String text : List.of(certificate + key, key + "subject=M\u00fcller\n" + certificate)) {
            Path both = Files.writeString(folder.resolve("both.pem"), "\uFEFF" + text.replace("\n", "\r\n"), charset);
            ServerIdentity read = new PemFiles(both, both).tls(false).identity(NOW_MS);

            assertThat(read.chain()).isEqualTo(expected.chain());
            assertThat(read.key()).isEqualTo(expected.key());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aPasswordFileSavedOnWindowsOpensTheKey(Charset charset) throws Exception {
        ServerIdentity expected = ServerIdentity.selfSigned(NOW_MS);
        char[] password = "hunter2".toCharArray();
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("mq", expected.key(), password, expected.chain().toArray(X509Certificate[]::new));
        Path both = folder.resolve("both.p12");
        try (OutputStream out = Files.newOutputStream(both)) {
            store.store(out, password);
        }
        Path passwords = Files.writeString(folder.resolve("passwords"), "\uFEFFhunter2\r\n", charset);

        var read = new ReloadingIdentity(new TlsFiles(both, both, Optional.empty(), Optional.of(passwords)), Set.of());

        assertThat(read.identity(NOW_MS).key()).isEqualTo(expected.key());
    }

    @Test
    void aTruncatedChainIsRejectedWithTheCause() throws Exception {
        PemFiles files = PemFiles.make(folder, "server", NOW_MS);
        String certificate = Files.readString(files.certificate());
        Path truncated =
                Files.writeString(folder.resolve("truncated.pem"), certificate + certificate.substring(0, 100));

        assertThatThrownBy(() -> new PemFiles(truncated, files.key()).tls(false))
                .hasMessageContaining(truncated + " is truncated");
    }

    @Test
    void aKeyOfAnotherCertificateIsRefused() throws Exception {
        PemFiles one = PemFiles.make(folder, "one", NOW_MS);
        PemFiles other = PemFiles.make(folder, "other", NOW_MS);
        assertThatThrownBy(() -> new PemFiles(one.certificate(), other.key()).tls(false))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("one.pem")
                .hasMessageContaining("other.key");
    }

    @Test
    void filesThatAreNoneAreNamed() throws IOException {
        Path nonsense = Files.writeString(folder.resolve("nonsense.pem"), "nonsense");
        Path missing = folder.resolve("missing.key");
        assertThatThrownBy(() -> new PemFiles(nonsense, missing).tls(false))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("nonsense.pem")
                .hasMessageContaining("missing.key");
    }
}
