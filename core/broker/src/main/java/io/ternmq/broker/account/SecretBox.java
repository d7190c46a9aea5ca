package io.ternmq.broker.account;

import io.ternmq.protocol.access.SecretKeys;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts signing secrets, which cannot be hashed because verifying a signature needs the plain text. Uses AES-GCM
 * with the user name as associated data. Thread-safe.
 */
final class SecretBox {
    private static final String CIPHER = "AES/GCM/NoPadding";
    private static final int IV_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final int FINGERPRINT_BYTES = 12;

    private final byte[] key;

    SecretBox(byte[] key) {
        if (key.length != SecretKeys.KEY_BYTES) {
            throw new IllegalArgumentException(
                    "encryption key: " + key.length + " bytes (expected: " + SecretKeys.KEY_BYTES + ")");
        }
        this.key = key.clone();
    }

    String seal(String name, String secret) {
        byte[] iv = new byte[IV_BYTES];
        new SecureRandom().nextBytes(iv);
        try {
            byte[] sealed = cipher(Cipher.ENCRYPT_MODE, name, iv).doFinal(secret.getBytes(StandardCharsets.UTF_8));
            byte[] whole = Arrays.copyOf(iv, IV_BYTES + sealed.length);
            System.arraycopy(sealed, 0, whole, IV_BYTES, sealed.length);
            return Base64.getEncoder().encodeToString(whole);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a secret could not be encrypted", e);
        }
    }

    /** @throws GeneralSecurityException if the secret was encrypted with another key or for another name */
    byte[] open(String name, String sealed) throws GeneralSecurityException {
        byte[] whole = Base64.getDecoder().decode(sealed);
        return cipher(Cipher.DECRYPT_MODE, name, Arrays.copyOf(whole, IV_BYTES))
                .doFinal(whole, IV_BYTES, whole.length - IV_BYTES);
    }

    private Cipher cipher(int mode, String name, byte[] iv) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance(CIPHER);
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, iv));
        cipher.updateAAD(name.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }

    /** Returns a value that identifies the key without revealing it. */
    String fingerprint() {
        return Base64.getEncoder().encodeToString(Arrays.copyOf(derive("fingerprint"), FINGERPRINT_BYTES));
    }

    /** Returns a key for another purpose, which does not reveal this one. */
    byte[] derive(String purpose) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(purpose.getBytes(StandardCharsets.US_ASCII));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HmacSHA256", e);
        }
    }
}
