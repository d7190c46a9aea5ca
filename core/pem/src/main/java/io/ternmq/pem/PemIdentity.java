package io.ternmq.pem;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A certificate chain and its private key.
 *
 * @param chain the owner's certificate, followed by its issuers
 */
public record PemIdentity(List<X509Certificate> chain, PrivateKey key) {

    private static final byte PROBE = 1;

    /**
     * Reads both files, which may be the same, and checks that the key matches the certificate. Without this check, a
     * mismatch would only show up as failing handshakes.
     *
     * @throws IOException if a file cannot be read
     * @throws GeneralSecurityException if a file is invalid or the key does not match
     */
    public static PemIdentity read(Path certificates, Path key) throws IOException, GeneralSecurityException {
        List<X509Certificate> chain = Pem.certificates(certificates);
        PublicKey publicKey = chain.get(0).getPublicKey();
        PrivateKey privateKey = Pem.privateKey(key, publicKey.getAlgorithm());
        if (!isPair(privateKey, publicKey)) {
            throw new GeneralSecurityException(
                    "the key in " + key + " does not match the first certificate in " + certificates);
        }
        return new PemIdentity(chain, privateKey);
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return chain.get(0).getSubjectX500Principal().getName();
    }

    private static boolean isPair(PrivateKey privateKey, PublicKey publicKey) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (publicKey.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> publicKey.getAlgorithm();
                });
        try {
            signature.initSign(privateKey);
            signature.update(PROBE);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(PROBE);
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException otherSizeOrCurve) {
            return false;
        }
    }
}
