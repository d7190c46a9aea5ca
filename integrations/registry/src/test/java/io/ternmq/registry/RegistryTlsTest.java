package io.ternmq.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads PEM files; every error names the setting or the file to correct. */
class RegistryTlsTest {
    private static final String PASSWORD = "secret";

    @TempDir
    private static Path folder;

    private static Certificate certificate;
    private static Key key;
    private static String certificateFile;
    private static String keyFile;

    @BeforeAll
    static void generateAnRsaCertificate() throws Exception {
        Path store = folder.resolve("client.p12");
        Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        String options = "-genkeypair -alias client -keyalg RSA -keysize 2048 -dname CN=client -storepass " + PASSWORD;
        List<String> command = new ArrayList<>(List.of(keytool.toString(), "-keystore", store.toString()));
        command.addAll(List.of(options.split(" ", -1)));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();

        KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        certificate = keys.getCertificate("client");
        key = keys.getKey("client", PASSWORD.toCharArray());
        certificateFile = write("client.crt", pem("CERTIFICATE", certificate.getEncoded()));
        keyFile = write("client.key", pem("PRIVATE KEY", key.getEncoded()));
    }

    @Test
    void readsAnRsaKeyAndItsCertificate() throws Exception {
        RegistryTls tls = Objects.requireNonNull(RegistryTls.of(certificateFile, certificateFile, keyFile))
                .context();

        KeyStore own = Objects.requireNonNull(tls.own());
        assertThat(own.getKey("own", RegistryTls.PASSWORD.toCharArray())).isEqualTo(key);
        assertThat(own.getCertificateChain("own")).containsExactly(certificate);
        assertThat(Objects.requireNonNull(tls.trusted()).getCertificateAlias(certificate))
                .isNotNull();
    }

    @Test
    void aCertificateAndItsKeyAreSetTogether() {
        assertRejected(certificateFile, certificateFile, "", "registry.tls-key", "both or neither");
        assertRejected(certificateFile, "", keyFile, "registry.tls-certificate", "both or neither");
    }

    @Test
    void aCertificateWithoutAuthoritiesDoesNotFallBackToPlainText() {
        assertRejected("", certificateFile, keyFile, certificateFile, "without registry.tls-authorities");
    }

    @Test
    void aFileWithoutACertificateIsNamed() throws Exception {
        String truncated = pem("CERTIFICATE", certificate.getEncoded()).substring(0, 200);
        for (String file : List.of(
                write("empty.crt", ""),
                write("text.crt", "not a certificate\n"),
                write("truncated.crt", truncated),
                write("truncated-chain.crt", pem("CERTIFICATE", certificate.getEncoded()) + truncated),
                keyFile,
                folder.resolve("missing.crt").toString())) {
            assertRejected(file, "", "", "registry.tls-", file);
            assertRejected(RegistryTls.JAVA, file, keyFile, "registry.tls-", file);
        }
    }

    @Test
    void aFileWithoutAnUnencryptedPkcs8KeyIsNamed() throws IOException {
        for (String file : List.of(write("empty.key", ""), certificateFile)) {
            assertRejected(RegistryTls.JAVA, certificateFile, file, file + " has no private key in PKCS#8");
        }
        String encrypted = write("encrypted.key", pem("ENCRYPTED PRIVATE KEY", key.getEncoded()));
        assertRejected(RegistryTls.JAVA, certificateFile, encrypted, encrypted + " is encrypted");
        String truncated = write("truncated.key", "-----BEGIN PRIVATE KEY-----\nA");
        assertRejected(RegistryTls.JAVA, certificateFile, truncated, truncated + " is truncated");
    }

    @Test
    void aKeyOfAnUnsupportedAlgorithmIsNamed() throws Exception {
        Key other = KeyPairGenerator.getInstance("X25519").generateKeyPair().getPrivate();
        String file = write("x25519.key", pem("PRIVATE KEY", other.getEncoded()));

        assertRejected(RegistryTls.JAVA, certificateFile, file, file + " has no private key");
    }

    @Test
    void theKeyOfAnotherCertificateIsRejected() throws Exception {
        for (String algorithm : List.of("RSA", "EC", "Ed25519")) {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            if (algorithm.equals("RSA")) {
                generator.initialize(1_024); // quick to generate
            }
            String file = write(
                    "other.key",
                    pem("PRIVATE KEY", generator.generateKeyPair().getPrivate().getEncoded()));

            assertRejected(RegistryTls.JAVA, certificateFile, file, "registry.tls-key", file, certificateFile);
        }
    }

    private static void assertRejected(String authorities, String ownCertificate, String ownKey, String... parts) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RegistryTls.of(authorities, ownCertificate, ownKey))
                .withMessageContainingAll(parts);
    }

    private static String write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text).toString();
    }

    private static String pem(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END "
                + label + "-----\n";
    }
}
