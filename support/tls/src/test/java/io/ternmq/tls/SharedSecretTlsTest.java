package io.ternmq.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509KeyManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SharedSecretTlsTest {
    private static final String OLD = "a".repeat(32);
    private static final String NEW = "b".repeat(32);

    @TempDir
    private Path directory;

    @Test
    void peersNeedOneSecretInCommon() throws Exception {
        SharedSecretTls both = read(OLD + "\n" + NEW);
        for (SharedSecretTls one : List.of(read(OLD), read(NEW))) {
            assertThat(trusts(one, certificate(both))).isTrue();
            assertThat(trusts(both, certificate(one))).isTrue();
        }
        assertThat(trusts(read(NEW), certificate(read(OLD)))).isFalse();
    }

    @Test
    void aNameCopiedToAnotherKeyIsRejected() throws Exception {
        String name = certificate(read(OLD)).getSubjectX500Principal().getName().substring("CN=".length());

        assertThat(trusts(
                        read(OLD),
                        ServerIdentity.selfSigned(0, key -> List.of(name))
                                .chain()
                                .get(0)))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aFileSavedOnWindowsHoldsTheSameSecret(Charset charset) throws Exception {
        Path file = Files.writeString(directory.resolve("saved"), "\uFEFF# nodes\r\n " + OLD + " \r\n\r\n", charset);

        assertThat(trusts(SharedSecretTls.read(file), certificate(read(OLD)))).isTrue();
    }

    /** Windows PowerShell's {@code >} and {@code >>} write UTF-16, and its Add-Content writes a byte for a character. */
    @ParameterizedTest
    @CsvSource({"x-UTF-16LE-BOM,ISO-8859-1", "ISO-8859-1,UTF-16LE", "UTF-16LE,x-UTF-16LE-BOM"})
    void aSecretMayBeAppendedInAnotherEncoding(Charset first, Charset second) throws Exception {
        Path file = Files.writeString(directory.resolve("saved"), "# Z\u00fcrich\r\n" + OLD + "\r\n", first);
        Files.writeString(file, NEW + "\r\n", second, StandardOpenOption.APPEND);

        assertThat(trusts(SharedSecretTls.read(file), certificate(read(OLD)))).isTrue();
        assertThat(trusts(SharedSecretTls.read(file), certificate(read(NEW)))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "hunter2", "hunter2 is the secret of all nodes in this cluster", "1\n2\nhunter2"})
    void anInvalidFileIsRejectedWithoutQuotingIt(String content) {
        assertThatThrownBy(() -> read(content)).hasMessageContaining("expected").hasMessageNotContaining("hunter2");
    }

    private SharedSecretTls read(String content) throws Exception {
        return SharedSecretTls.read(Files.writeString(directory.resolve("secret"), content));
    }

    private static X509Certificate certificate(SharedSecretTls owner) throws Exception {
        return ((X509KeyManager) owner.newKeyManager()).getCertificateChain("node")[0];
    }

    private static boolean trusts(SharedSecretTls verifier, X509Certificate certificate) {
        try {
            verifier.checkClientTrusted(new X509Certificate[] {certificate}, "EC");
            return true;
        } catch (CertificateException rejected) {
            return false;
        }
    }
}
