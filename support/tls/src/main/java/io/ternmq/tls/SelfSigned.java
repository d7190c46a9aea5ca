package io.ternmq.tls;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Generates a self-signed certificate for {@value #NAME} and the loopback address, with a P-256 key. This is enough for
 * clients that do not verify the server, such as RocketMQ's. It is generated for each run and never written to disk.
 */
final class SelfSigned {
    private static final String NAME = "localhost";
    private static final int SERIAL_BITS = 120;
    private static final long BEFORE_MS = TimeUnit.DAYS.toMillis(1);
    private static final long AFTER_MS = TimeUnit.DAYS.toMillis(3_650);
    private static final int VERSION_3 = 2;
    private static final int ALTERNATIVE_DNS = 2;
    private static final int ALTERNATIVE_IP = 7;
    private static final int EXTENSIONS = 3;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    private SelfSigned() {}

    static ServerIdentity generate(long nowMs) throws GeneralSecurityException {
        return generate(nowMs, key -> List.of(NAME));
    }

    /** @param commonNames returns the subject's common names for the generated key */
    static ServerIdentity generate(long nowMs, Function<PublicKey, List<String>> commonNames)
            throws GeneralSecurityException {
        SecureRandom random = new SecureRandom();
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), random);
        KeyPair pair = generator.generateKeyPair();
        byte[] algorithm = DerWriter.sequence(ecdsaWithSha256());
        byte[] content = content(
                nowMs, new BigInteger(SERIAL_BITS, random), algorithm, pair, commonNames.apply(pair.getPublic()));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(pair.getPrivate(), random);
        signature.update(content);
        byte[] whole = DerWriter.sequence(content, algorithm, DerWriter.bits(signature.sign()));
        X509Certificate certificate = (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(whole));
        return new ServerIdentity(List.of(certificate), pair.getPrivate(), List.of());
    }

    private static byte[] content(
            long nowMs, BigInteger serial, byte[] algorithm, KeyPair pair, List<String> commonNames) {
        byte[] name = DerWriter.sequence(commonNames.stream()
                .map(each -> DerWriter.set(DerWriter.sequence(commonName(), DerWriter.text(each))))
                .toArray(byte[][]::new));
        return DerWriter.sequence(
                DerWriter.tagged(0, DerWriter.integer(BigInteger.valueOf(VERSION_3))),
                DerWriter.integer(serial),
                algorithm,
                name,
                DerWriter.sequence(time(nowMs - BEFORE_MS), time(nowMs + AFTER_MS)),
                name,
                pair.getPublic().getEncoded(),
                DerWriter.tagged(EXTENSIONS, DerWriter.sequence(alternativeNames())));
    }

    private static byte[] alternativeNames() {
        byte[] names = DerWriter.sequence(
                DerWriter.taggedBytes(ALTERNATIVE_DNS, NAME.getBytes(StandardCharsets.US_ASCII)),
                DerWriter.taggedBytes(
                        ALTERNATIVE_IP, InetAddress.getLoopbackAddress().getAddress()));
        return DerWriter.sequence(DerWriter.objectId(0x55, 0x1D, 0x11), DerWriter.octets(names));
    }

    private static byte[] time(long ms) {
        return DerWriter.utcTime(TIME.format(Instant.ofEpochMilli(ms)));
    }

    private static byte[] commonName() {
        return DerWriter.objectId(0x55, 0x04, 0x03);
    }

    private static byte[] ecdsaWithSha256() {
        return DerWriter.objectId(0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x04, 0x03, 0x02);
    }
}
