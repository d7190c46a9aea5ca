package io.ternmq.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.pem.Pem;
import io.ternmq.pem.PemIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damages the files of a server. In this module because it generates certificates. */
class PemFuzzTest {

    private static final long NOW_MS = 1_800_000_000_000L;

    private String certificate;
    private String key;
    private Path file;

    @BeforeEach
    void generate(@TempDir Path directory) throws Exception {
        PemFiles files = PemFiles.make(directory, "server", NOW_MS);
        certificate = Files.readString(files.certificate());
        key = Files.readString(files.key());
        file = directory.resolve("damaged.pem");
    }

    @Test
    void aChainThatEndsInsideABlockIsRejected() throws Exception {
        long line = certificate.lines().count() + 1;
        for (int length = "-----BEGIN".length(); length < certificate.strip().length(); length++) {
            Files.writeString(file, certificate + certificate.substring(0, length));

            assertThatThrownBy(() -> Pem.certificates(file))
                    .as("%d characters", length)
                    .hasMessage(file + " is truncated: the block on line " + line + " has no END line");
        }
    }

    @Test
    void aJavaTrustStoreIsRejectedWithTheCommandThatConvertsIt() throws Exception {
        Files.writeString(file, certificate);
        var trusted = Pem.certificates(file).get(0);
        for (String type : List.of("JKS", "JCEKS", "PKCS12")) {
            KeyStore store = KeyStore.getInstance(type);
            store.load(null, null);
            store.setCertificateEntry("authority", trusted);
            try (var out = Files.newOutputStream(file)) {
                store.store(out, "password".toCharArray());
            }

            assertThatThrownBy(() -> Pem.trustStore(file))
                    .hasMessageContainingAll(type.replace("12", "#12"), "keytool -list -rfc -keystore " + file);
        }
    }

    @Test
    void aCommentThatMentionsAHeaderStartsNoBlock() throws Exception {
        Files.writeString(file, "# Paste from -----BEGIN CERTIFICATE----- onwards\n" + certificate);

        assertThat(Pem.certificates(file)).hasSize(1);
    }

    @Test
    void aDamagedFileIsReadOrRejectedByName() throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < 500; i++) {
            StringBuilder text = new StringBuilder(certificate + key);
            int at = random.nextInt(text.length());
            text.replace(at, at + random.nextInt(3), Character.toString(random.nextInt(256)));
            Files.writeString(file, text, ISO_8859_1);
            try {
                assertThat(PemIdentity.read(file, file).chain()).as("%s", text).hasSize(1);
            } catch (GeneralSecurityException rejected) {
                assertThat(rejected).as("%s", text).hasMessageContaining(file.toString());
            }
        }
    }
}
