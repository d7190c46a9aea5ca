package io.ternmq.protocol.access;

/**
 * A client's proof that it knows a secret, by SCRAM (RFC 5802).
 *
 * @param hashBits 256 or 512, which selects the SHA-2 function
 * @param transcript the messages of the exchange, which the RFC calls the AuthMessage
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ScramProof(int hashBits, byte[] salt, int iterations, String transcript, byte[] proof) {

    /** How a stored password was hashed. */
    public record Salting(byte[] salt, int iterations) {}

    /** @param serverSignature proves to the client that the server knows the secret too */
    public record Accepted(Principal principal, byte[] serverSignature) {}
}
