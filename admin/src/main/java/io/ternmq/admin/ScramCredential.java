package io.ternmq.admin;

/**
 * A password that a client has salted and hashed for SCRAM (RFC 5802).
 *
 * @param hashBits 256 or 512, which selects the SHA-2 function
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ScramCredential(int hashBits, int iterations, byte[] salt, byte[] saltedPassword) {
    /** The least that Kafka's clients accept. Also used with a secret: no hash of it is stored, so more would protect little. */
    public static final int ITERATIONS_MIN = 4_096;

    /** Omits the password. */
    @Override
    public String toString() {
        return "SCRAM-SHA-" + hashBits;
    }
}
