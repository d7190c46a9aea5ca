package io.ternmq.pem;

import io.ternmq.admin.text.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/**
 * What opens an encrypted key. The server supplies the decryptor, so that clients need no library for it.
 *
 * @param file has one password on each line; all are tried
 */
public record KeyPasswords(Path file, Decryptor decryptor) {
    /** Decrypts a PEM block. */
    public interface Decryptor {
        /**
         * @param text the block's text, with its headers
         * @throws NoSuchAlgorithmException if the algorithm is not supported
         * @throws GeneralSecurityException if the password is wrong
         */
        byte[] decrypt(String text, byte[] encrypted, String password) throws GeneralSecurityException;
    }

    List<String> read() throws IOException {
        return TextFile.decodeLeniently(PemFile.read(file))
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
    }
}
