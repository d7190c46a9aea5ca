package io.ternmq.broker.account;

import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.ScramProof;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** One of a user's secrets, decrypted, and the principal of those who log in with it. Thread-safe. */
final class UserSecret {
    private static final String SIGNATURE = "HmacSHA1"; // the algorithm that RocketMQ clients use

    private final byte[] secret;
    private final Principal principal;
    private final Mac prototype;

    /** @param secret not empty */
    UserSecret(byte[] secret, Principal principal) {
        this.secret = secret;
        this.principal = principal;
        this.prototype = newMac();
    }

    Principal principal() {
        return principal;
    }

    boolean matches(String password) {
        return Secrets.areEqual(password.getBytes(StandardCharsets.UTF_8), secret);
    }

    boolean hasSigned(byte[] signature, Consumer<Mac> content) {
        Mac mac;
        try {
            mac = (Mac) prototype.clone();
        } catch (CloneNotSupportedException e) {
            mac = newMac();
        }
        content.accept(mac);
        return Secrets.areEqual(mac.doFinal(), signature);
    }

    /** Returns the server signature; null if the proof was not made with this secret. */
    byte @Nullable [] verify(ScramProof proof) {
        return Scram.verify(proof, secret);
    }

    private Mac newMac() {
        try {
            Mac mac = Mac.getInstance(SIGNATURE);
            mac.init(new SecretKeySpec(secret, SIGNATURE));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(SIGNATURE, e);
        }
    }
}
