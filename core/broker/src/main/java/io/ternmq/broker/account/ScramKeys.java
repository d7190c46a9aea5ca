package io.ternmq.broker.account;

import io.ternmq.admin.ScramCredential;

/** What a server stores of a password for SCRAM (RFC 5802, section 3). The strings are in Base64. */
public record ScramKeys(int hashBits, int iterations, String salt, String storedKey, String serverKey) {
    private static final int ITERATIONS_MAX = 16_384;
    private static final int SALT_BYTES_MAX = 256;

    /** Throws {@link IllegalArgumentException} if the credential is invalid. */
    public static ScramKeys of(ScramCredential credential) {
        int bits = credential.hashBits();
        if (bits != 256 && bits != 512) {
            throw new IllegalArgumentException("mechanism: " + credential + " (expected: SHA-256 or SHA-512)");
        }
        checkRange("iterations", credential.iterations(), ScramCredential.ITERATIONS_MIN, ITERATIONS_MAX);
        checkRange("bytes of the salt", credential.salt().length, 1, SALT_BYTES_MAX);
        checkRange("bytes of the salted password", credential.saltedPassword().length, bits / 8, bits / 8);
        return Scram.keys(credential);
    }

    private static void checkRange(String name, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: " + min + ".." + max + ")");
        }
    }

    /** Omits the keys. */
    @Override
    public String toString() {
        return "SCRAM-SHA-" + hashBits;
    }
}
