package io.ternmq.broker.account;

import io.ternmq.admin.ScramCredential;
import io.ternmq.protocol.access.ScramProof;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** The server's computations in SCRAM (RFC 5802, section 3). Thread-safe. */
final class Scram {
    private Scram() {}

    /** Returns the server signature; null if the proof was not made with this secret. */
    static byte @Nullable [] verify(ScramProof proof, byte[] secret) {
        try {
            byte[] salted = salted(Mac.getInstance("HmacSHA" + proof.hashBits()), secret, proof);
            return verify(proof, keys(new ScramCredential(proof.hashBits(), proof.iterations(), proof.salt(), salted)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the server signature; null if the proof was not made with the password of these keys. */
    static byte @Nullable [] verify(ScramProof proof, ScramKeys keys) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + keys.hashBits());
            if (proof.proof().length != mac.getMacLength()) {
                return null;
            }
            byte[] transcript = proof.transcript().getBytes(StandardCharsets.UTF_8);
            byte[] storedKey = Base64.getDecoder().decode(keys.storedKey());
            byte[] clientKey = hmac(mac, storedKey, transcript);
            xor(clientKey, proof.proof());
            return Secrets.areEqual(hash(keys.hashBits(), clientKey), storedKey)
                    ? hmac(mac, Base64.getDecoder().decode(keys.serverKey()), transcript)
                    : null;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    static ScramKeys keys(ScramCredential credential) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + credential.hashBits());
            byte[] salted = credential.saltedPassword();
            byte[] clientKey = hmac(mac, salted, "Client Key".getBytes(StandardCharsets.US_ASCII));
            byte[] serverKey = hmac(mac, salted, "Server Key".getBytes(StandardCharsets.US_ASCII));
            Base64.Encoder base64 = Base64.getEncoder();
            return new ScramKeys(
                    credential.hashBits(),
                    credential.iterations(),
                    base64.encodeToString(credential.salt()),
                    base64.encodeToString(hash(credential.hashBits(), clientKey)),
                    base64.encodeToString(serverKey));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] hash(int bits, byte[] content) throws GeneralSecurityException {
        return MessageDigest.getInstance("SHA-" + bits).digest(content);
    }

    /** The first block of PBKDF2. */
    private static byte[] salted(Mac mac, byte[] secret, ScramProof proof) throws GeneralSecurityException {
        byte[] round = hmac(
                mac,
                secret,
                ByteBuffer.allocate(proof.salt().length + Integer.BYTES)
                        .put(proof.salt())
                        .putInt(1)
                        .array());
        byte[] sum = round.clone();
        for (int i = 1; i < proof.iterations(); i++) {
            round = mac.doFinal(round);
            xor(sum, round);
        }
        return sum;
    }

    private static byte[] hmac(Mac mac, byte[] key, byte[] content) throws GeneralSecurityException {
        mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
        return mac.doFinal(content);
    }

    private static void xor(byte[] target, byte[] other) {
        for (int i = 0; i < target.length; i++) {
            target[i] ^= other[i];
        }
    }
}
