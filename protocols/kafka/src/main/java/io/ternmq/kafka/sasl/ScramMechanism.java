package io.ternmq.kafka.sasl;

import io.ternmq.admin.ScramCredential;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.access.ScramProof;
import io.ternmq.protocol.message.HostAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The messages of SCRAM (RFC 5802) without channel binding. Each exchange gets a new salt, so the first response is the
 * same whether or not the user exists. Only a password that was stored in salted form has a fixed salt.
 */
final class ScramMechanism implements Mechanism {
    private static final int RANDOM_BYTES = 18;
    private static final Pattern FIRST = Pattern.compile("([ny],(?:a=([^,]*+))?,)(n=([^,]++),r=([^,]++)(?:,.*+)?)");
    private static final Pattern FINAL = Pattern.compile("c=([^,]*+),r=([^,]++)(?:,.*+)?");
    private static final String PROOF = ",p=";

    private final Authenticator authenticator;
    private final HostAddress from;
    private final int hashBits;
    private final String serverNonce;
    private final byte[] salt = new byte[RANDOM_BYTES];
    private @Nullable Opening opening;

    /** What the first two messages have fixed. */
    private record Opening(String header, String user, String nonce, ScramProof.Salting salting, String transcript) {}

    ScramMechanism(Authenticator authenticator, HostAddress from, int hashBits, Random random) {
        this.authenticator = authenticator;
        this.from = from;
        this.hashBits = hashBits;
        byte[] nonce = new byte[RANDOM_BYTES];
        random.nextBytes(nonce);
        random.nextBytes(salt);
        this.serverNonce = HexFormat.of().formatHex(nonce);
    }

    @Override
    public Step evaluate(String token) {
        return opening == null ? open(token) : finish(opening, token);
    }

    @Override
    public long failureDelayMs() {
        return opening == null ? 0 : authenticator.scramFailureDelayMs(from, opening.user);
    }

    private Step open(String token) {
        Matcher first = FIRST.matcher(token);
        if (!first.matches()) {
            throw Mechanism.malformed("n,,n=USER,r=NONCE");
        }
        Mechanism.requireOwnIdentity(Objects.requireNonNullElse(first.group(2), ""), first.group(4));
        String user = first.group(4).replace("=2C", ",").replace("=3D", "=");
        String nonce = first.group(5) + serverNonce;
        ScramProof.Salting salting = Objects.requireNonNullElse(
                authenticator.scramSalting(user, hashBits),
                new ScramProof.Salting(salt, ScramCredential.ITERATIONS_MIN));
        String challenge = "r=" + nonce + ",s=" + base64(salting.salt()) + ",i=" + salting.iterations();
        opening = new Opening(first.group(1), user, nonce, salting, first.group(3) + "," + challenge);
        return new Step(challenge, null);
    }

    private Step finish(Opening opened, String token) {
        int proofAt = token.lastIndexOf(PROOF);
        Matcher last = FINAL.matcher(token.substring(0, Math.max(0, proofAt)));
        // Before version 2.6.1, librdkafka repeats its own nonce in front of the combined one.
        if (!last.matches()
                || !last.group(1).equals(base64(opened.header.getBytes(StandardCharsets.UTF_8)))
                || !last.group(2).endsWith(opened.nonce)) {
            throw Mechanism.malformed("c=HEADER,r=NONCE,p=PROOF with the header and the nonce of this exchange");
        }
        byte[] proof;
        try {
            proof = Base64.getDecoder().decode(token.substring(proofAt + PROOF.length()));
        } catch (IllegalArgumentException notBase64) {
            throw Mechanism.malformed("a proof in Base64");
        }
        ScramProof.Accepted accepted = authenticator.byScram(
                from,
                opened.user,
                new ScramProof(
                        hashBits,
                        opened.salting.salt(),
                        opened.salting.iterations(),
                        opened.transcript + "," + last.group(),
                        proof));
        return new Step("v=" + base64(accepted.serverSignature()), accepted.principal());
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
