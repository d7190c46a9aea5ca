package io.ternmq.pem;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.RSAPrivateKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Reads private keys in PKCS#8, PKCS#1 (RSA) and SEC 1 (EC), and tells whether one belongs to a public key. */
final class PrivateKeys {
    private static final byte PROBE = 1;
    private static final String PSS = "RSASSA-PSS";
    private static final PSSParameterSpec PSS_SHA256 =
            new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1);

    private PrivateKeys() {}

    /** Returns the file's keys, decrypted and at least one. A file without PEM blocks is read as DER. */
    static List<Der> read(PemFile file, Optional<KeyPasswords> passwords) throws IOException, GeneralSecurityException {
        List<String> candidates =
                passwords.isEmpty() ? List.of() : passwords.get().read();
        List<Der> keys = new ArrayList<>();
        try {
            if (file.blocks().isEmpty()) {
                keys.add(unwrap(file.bytes()));
            }
            for (PemFile.Block block : file.blocks()) {
                if (block.label().endsWith("PRIVATE KEY")) {
                    keys.add(
                            block.isEncrypted() ? decrypt(file, block, passwords, candidates) : unwrap(block.decode()));
                }
            }
        } catch (IllegalArgumentException malformed) {
            keys.clear();
        }
        if (keys.isEmpty()) {
            throw new InvalidKeySpecException(file.path() + " has no private key in PKCS#8, PKCS#1 or SEC 1");
        }
        return keys;
    }

    private static Der decrypt(
            PemFile file, PemFile.Block block, Optional<KeyPasswords> passwords, List<String> candidates)
            throws GeneralSecurityException {
        String cause = candidates.isEmpty() ? "no password is set" : "the password is wrong";
        for (String password : candidates) {
            try {
                return unwrap(passwords.orElseThrow().decryptor().decrypt(block.body(), block.decode(), password));
            } catch (NoSuchAlgorithmException unknown) {
                cause = "its algorithm is not supported (expected: AES or triple DES in CBC mode, without scrypt)";
            } catch (GeneralSecurityException | IllegalArgumentException wrong) {
                // Another password may fit.
            }
        }
        throw new InvalidKeySpecException("the key in " + file.path() + " is encrypted, and " + cause
                + "; 'openssl pkey -in " + file.path() + "' prints it without encryption");
    }

    /** Removes the envelope of PKCS#8, which names the algorithm. The other formats have no envelope. */
    static Der unwrap(byte[] encoded) {
        Der key = Der.first(encoded);
        if (key.tag() != Der.SEQUENCE || key.child(0).tag() != Der.INTEGER) {
            throw new IllegalArgumentException("not a private key");
        }
        return key.child(1).tag() == Der.SEQUENCE ? Der.first(key.child(2).content()) : key;
    }

    /**
     * Decodes a key with the algorithm and the parameters of a public key. This also reads the keys whose curve is
     * missing or spelled out, which the JDK rejects.
     *
     * @return empty if the key is of another type
     */
    static Optional<PrivateKey> decode(Der key, PublicKey owner) {
        try {
            KeyFactory factory = KeyFactory.getInstance(owner.getAlgorithm());
            if (owner instanceof RSAPublicKey rsa && key.child(0).integer().signum() > 0) {
                // The JDK reads no key with more than two primes, but the modulus and the exponent are enough.
                return Optional.of(factory.generatePrivate(new RSAPrivateKeySpec(
                        key.child(1).integer(), key.child(3).integer(), rsa.getParams())));
            }
            Der pkcs8 = Der.sequence(
                    Der.of(Der.INTEGER, new byte[1]),
                    Der.first(owner.getEncoded()).child(0),
                    Der.of(Der.OCTET_STRING, key.encoded()));
            return Optional.of(factory.generatePrivate(new PKCS8EncodedKeySpec(pkcs8.encoded())));
        } catch (GeneralSecurityException | IllegalArgumentException otherType) {
            return Optional.empty();
        }
    }

    /** @throws GeneralSecurityException if the JDK cannot sign with the key, for example because of its curve */
    static boolean isPair(PrivateKey privateKey, PublicKey publicKey) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (publicKey.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> publicKey.getAlgorithm();
                });
        if (publicKey instanceof RSAPublicKey rsa) {
            if (!(privateKey instanceof RSAKey own) || !own.getModulus().equals(rsa.getModulus())) {
                return false;
            }
            if (rsa.getAlgorithm().equals(PSS)) {
                signature.setParameter(Objects.requireNonNullElse(rsa.getParams(), PSS_SHA256));
            }
        } else if (privateKey instanceof ECPrivateKey ec
                && (ec.getS().signum() <= 0
                        || ec.getS().compareTo(ec.getParams().getOrder()) >= 0)) {
            return false; // a key of a larger curve
        }
        signature.initSign(privateKey);
        signature.update(PROBE);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(PROBE);
        return signature.verify(signed);
    }
}
