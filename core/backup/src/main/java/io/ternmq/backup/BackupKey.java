package io.ternmq.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the files of backups with AES-256-GCM. A file is a sequence of chunks, at least one: a random nonce, up to
 * 16 KiB of ciphertext, and a tag. The file's key is derived from its name, and each chunk's number and whether it is
 * the last are authenticated, so chunks cannot be moved, and a file can be neither renamed nor shortened.
 */
final class BackupKey {
    private static final int KEY_BYTES = 32;
    private static final int ID_BYTES = 4;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;
    private static final int OVERHEAD_BYTES = NONCE_BYTES + TAG_BYTES;
    private static final int CHUNK_BYTES = 16 * 1024;
    private static final int SEALED_CHUNK_BYTES = CHUNK_BYTES + OVERHEAD_BYTES;

    private final SecretKeySpec key;
    private final String id;
    private final SecureRandom random = new SecureRandom();

    private BackupKey(byte[] bytes) {
        this.key = new SecretKeySpec(bytes, "HmacSHA256");
        this.id = HexFormat.of().formatHex(derive(key, "ternmq-backup 1 id"), 0, ID_BYTES);
    }

    static BackupKey read(Path file) throws IOException {
        String text = SecretText.read(EncryptedStore.PARAMETER, file).replaceAll("[\\h\\s]", "");
        if (text.matches("\\p{XDigit}{" + 2 * KEY_BYTES + "}")) {
            return new BackupKey(HexFormat.of().parseHex(text));
        }
        if (text.matches("[A-Za-z0-9+/]{43}=?")) {
            return new BackupKey(Base64.getDecoder().decode(text));
        }
        throw new IOException(EncryptedStore.PARAMETER + ": " + file + " (expected: " + KEY_BYTES
                + " random bytes in Base64 or hex, as from 'openssl rand -base64 32')");
    }

    /** Returns eight hex digits that identify the key without revealing it. */
    String id() {
        return id;
    }

    static int sealedBytes(int plainBytes) {
        return Math.addExact(plainBytes, (int) chunks(plainBytes, CHUNK_BYTES) * OVERHEAD_BYTES);
    }

    /** Returns a negative number if no file has this size. */
    static long plainBytes(long sealedBytes) {
        long chunks = chunks(sealedBytes, SEALED_CHUNK_BYTES);
        boolean isCut = sealedBytes - (chunks - 1) * SEALED_CHUNK_BYTES < OVERHEAD_BYTES;
        return isCut ? -1 : sealedBytes - chunks * OVERHEAD_BYTES;
    }

    private static long chunks(long bytes, int chunkBytes) {
        return Math.max(1, (bytes + chunkBytes - 1) / chunkBytes);
    }

    byte[] seal(String name, byte[] plain, int length) {
        byte[] sealed = new byte[sealedBytes(length)];
        int chunks = (int) chunks(length, CHUNK_BYTES);
        SecretKeySpec fileKey = fileKey(name);
        byte[] nonce = new byte[NONCE_BYTES];
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            for (int i = 0; i < chunks; i++) {
                int from = i * CHUNK_BYTES;
                int to = i * SEALED_CHUNK_BYTES;
                random.nextBytes(nonce);
                System.arraycopy(nonce, 0, sealed, to, NONCE_BYTES);
                cipher.init(Cipher.ENCRYPT_MODE, fileKey, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
                cipher.updateAAD(place(i, chunks));
                var _ = cipher.doFinal(plain, from, Math.min(CHUNK_BYTES, length - from), sealed, to + NONCE_BYTES);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-GCM", e);
        }
        return sealed;
    }

    /**
     * Returns the plaintext, with zeros for each chunk that fails authentication. Every file of a backup has its own
     * checksum, so its reader then treats it like any corrupt file, and can still use the other chunks.
     */
    byte[] open(String name, byte[] sealed) {
        int chunks = (int) chunks(sealed.length, SEALED_CHUNK_BYTES);
        int lastBytes = Math.max(0, sealed.length - (chunks - 1) * SEALED_CHUNK_BYTES - OVERHEAD_BYTES);
        byte[] plain = new byte[(chunks - 1) * CHUNK_BYTES + lastBytes];
        SecretKeySpec fileKey = fileKey(name);
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            for (int i = 0; i * CHUNK_BYTES < plain.length; i++) {
                int from = i * SEALED_CHUNK_BYTES;
                int to = i * CHUNK_BYTES;
                int bytes = Math.min(CHUNK_BYTES, plain.length - to);
                var nonce = new GCMParameterSpec(TAG_BYTES * Byte.SIZE, sealed, from, NONCE_BYTES);
                cipher.init(Cipher.DECRYPT_MODE, fileKey, nonce);
                cipher.updateAAD(place(i, chunks));
                try {
                    var _ = cipher.doFinal(sealed, from + NONCE_BYTES, bytes + TAG_BYTES, plain, to);
                } catch (AEADBadTagException corrupt) {
                    Arrays.fill(plain, to, to + bytes, (byte) 0);
                }
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-GCM", e);
        }
        return plain;
    }

    private static byte[] place(int chunk, int chunks) {
        return ByteBuffer.allocate(Integer.BYTES + 1)
                .putInt(chunk)
                .put((byte) (chunk == chunks - 1 ? 1 : 0))
                .array();
    }

    private SecretKeySpec fileKey(String name) {
        return new SecretKeySpec(derive(key, "ternmq-backup 1 file " + name), "AES");
    }

    private static byte[] derive(SecretKeySpec key, String purpose) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(key);
            return mac.doFinal(purpose.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HmacSHA256", e);
        }
    }
}
