package io.ternmq.backup;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.broker.account.Authentication;
import io.ternmq.protocol.access.SecretKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import javax.crypto.Cipher;

/**
 * The copy of {@code access.key} in an encrypted destination, which all its backups share. The server sends the key
 * wrapped for the writer, because their connection may lack TLS.
 */
public final class AccessKeyCopy {
    private static final String WRAPPING = "RSA/ECB/OAEPWithSHA-256AndMGF1Padding";
    private static final int WRAPPING_BITS = 2_048;

    private AccessKeyCopy() {}

    /** Returns the key; empty if the store has no intact copy. */
    public static byte[] read(BackupStore store, String fingerprint) throws IOException {
        if (!store.isEncrypted() || fingerprint.isEmpty()) {
            return new byte[0];
        }
        try {
            byte[] key = store.get(name(fingerprint), SecretKeys.KEY_BYTES);
            return key.length == SecretKeys.KEY_BYTES
                            && Authentication.keyFingerprint(key).equals(fingerprint)
                    ? key
                    : new byte[0];
        } catch (NoSuchFileException missing) {
            return new byte[0];
        }
    }

    /** Returns whether an intact copy can be read now. */
    static boolean isIn(BackupStore store, String fingerprint) {
        try {
            return read(store, fingerprint).length > 0;
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Stores the key if the store is encrypted and lacks it. Needs the lock. */
    static void write(BackupAdmin source, BackupStore store, String fingerprint) throws IOException {
        if (!store.isEncrypted() || fingerprint.isEmpty() || isIn(store, fingerprint)) {
            return;
        }
        byte[] key = fetch(source);
        if (key.length > 0) {
            if (!Authentication.keyFingerprint(key).equals(fingerprint)) {
                throw new IOException("the server's access.key was replaced during the backup; take it again");
            }
            store.put(name(fingerprint), key, key.length);
        }
    }

    /** Returns the server's key; empty if the server is too old to give it out, or does not have it. */
    public static byte[] fetch(BackupAdmin source) throws IOException {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(WRAPPING_BITS);
            KeyPair pair = generator.generateKeyPair();
            byte[] wrapped = source.wrappedAccessKey(pair.getPublic().getEncoded());
            return cipher(Cipher.DECRYPT_MODE, pair.getPrivate()).doFinal(wrapped);
        } catch (AdminException rejection) {
            if (rejection.kind() != AdminException.Kind.INVALID) {
                throw new IOException("cannot copy access.key: " + rejection.detail(), rejection);
            }
            // The log is worth saving anyway. The backup's summary reports that it needs the key.
            return new byte[0];
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot copy access.key: " + e.getMessage(), e);
        }
    }

    static byte[] wrap(byte[] key, byte[] publicKey) {
        try {
            Key recipient = KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(publicKey));
            return cipher(Cipher.ENCRYPT_MODE, recipient).doFinal(key);
        } catch (GeneralSecurityException e) {
            throw AdminException.invalid("public key: " + e.getMessage() + " (expected: RSA in X.509 form)");
        }
    }

    private static Cipher cipher(int mode, Key key) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance(WRAPPING);
        cipher.init(mode, key);
        return cipher;
    }

    private static String name(String fingerprint) {
        return "access-" + HexFormat.of().formatHex(fingerprint.getBytes(StandardCharsets.UTF_8)) + ".key";
    }
}
