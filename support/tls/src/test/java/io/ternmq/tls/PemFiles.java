package io.ternmq.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A certificate that vouches for itself, and its key, as files.
 *
 * @param certificate of this machine's loopback address
 * @param key in PKCS#8
 */
public record PemFiles(Path certificate, Path key) {
    /** Makes a new pair. */
    public static PemFiles make(Path folder, String name, long nowMs) throws IOException, GeneralSecurityException {
        return of(folder, name, ServerIdentity.selfSigned(nowMs));
    }

    /** Makes a new pair whose common name is the user's. */
    public static PemFiles ofUser(Path folder, String user, long nowMs) throws IOException, GeneralSecurityException {
        return of(folder, user.replace('/', '-'), ServerIdentity.selfSigned(nowMs, key -> List.of(user)));
    }

    private static PemFiles of(Path folder, String name, ServerIdentity self)
            throws IOException, GeneralSecurityException {
        return new PemFiles(
                write(
                        folder.resolve(name + ".pem"),
                        "CERTIFICATE",
                        self.chain().get(0).getEncoded()),
                write(folder.resolve(name + ".key"), "PRIVATE KEY", self.key().getEncoded()));
    }

    /** @return a server that shows them */
    public ServerTls tls(boolean isRequired) {
        return new ServerTls(
                Optional.of(new ReloadingIdentity(new TlsFiles(certificate, key, Optional.empty()), Set.of())),
                isRequired);
    }

    private static Path write(Path file, String kind, byte[] content) throws IOException {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return Files.writeString(file, "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n");
    }
}
