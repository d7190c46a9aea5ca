package io.ternmq.pki;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.PBES2Parameters;
import org.bouncycastle.asn1.pkcs.PBKDF2Params;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.util.CipherFactory;
import org.bouncycastle.openssl.EncryptionException;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.operator.DefaultSecretKeySizeProvider;
import org.bouncycastle.operator.OperatorCreationException;

/** Decrypts private keys. It does without Bouncy Castle's JCA provider, which loads hundreds of classes. */
public final class EncryptedKeys {
    private static final Pattern DEK_INFO = Pattern.compile("DEK-Info: *([\\w-]+),(\\p{XDigit}{16,})");
    private static final Map<ASN1ObjectIdentifier, String> DERIVATIONS = Map.of(
            PKCSObjectIdentifiers.id_hmacWithSHA1, "PBKDF2WithHmacSHA1",
            PKCSObjectIdentifiers.id_hmacWithSHA224, "PBKDF2WithHmacSHA224",
            PKCSObjectIdentifiers.id_hmacWithSHA256, "PBKDF2WithHmacSHA256",
            PKCSObjectIdentifiers.id_hmacWithSHA384, "PBKDF2WithHmacSHA384",
            PKCSObjectIdentifiers.id_hmacWithSHA512, "PBKDF2WithHmacSHA512");

    private EncryptedKeys() {}

    /**
     * Decrypts a key in PKCS#8, or in OpenSSL's traditional format. Rarely, a wrong password gives a result that is no
     * key.
     *
     * @param text the text of the PEM block, whose header names the cipher of the traditional format
     * @throws NoSuchAlgorithmException if the algorithm is not supported
     * @throws GeneralSecurityException if the password is wrong or the key is malformed
     */
    public static byte[] decrypt(String text, byte[] encrypted, String password) throws GeneralSecurityException {
        Matcher header = DEK_INFO.matcher(text);
        try {
            return header.find()
                    ? traditional(header.group(1), HexFormat.of().parseHex(header.group(2)), encrypted, password)
                    : pkcs8(encrypted, password);
        } catch (IOException | OperatorCreationException | RuntimeException e) {
            // Bouncy Castle reports malformed input with many kinds of unchecked exceptions.
            throw new GeneralSecurityException(e);
        }
    }

    private static byte[] traditional(String cipher, byte[] iv, byte[] encrypted, String password)
            throws IOException, OperatorCreationException, NoSuchAlgorithmException {
        // OpenSSL uses the password's bytes, and Bouncy Castle takes one byte from each character.
        char[] bytes = new String(password.getBytes(UTF_8), ISO_8859_1).toCharArray();
        try {
            return new BcPEMDecryptorProvider(bytes).get(cipher).decrypt(encrypted, iv);
        } catch (EncryptionException failed) {
            if (failed.getCause() == null) { // only a cipher that has run is a cause
                throw new NoSuchAlgorithmException(failed);
            }
            throw failed;
        }
    }

    private static byte[] pkcs8(byte[] encoded, String password) throws IOException, GeneralSecurityException {
        var key = EncryptedPrivateKeyInfo.getInstance(new ASN1InputStream(encoded).readObject());
        AlgorithmIdentifier scheme = key.getEncryptionAlgorithm();
        if (scheme.getAlgorithm().equals(PKCSObjectIdentifiers.id_PBES2)) {
            return pbes2(PBES2Parameters.getInstance(scheme.getParameters()), key.getEncryptedData(), password);
        }
        var pbes1 = new javax.crypto.EncryptedPrivateKeyInfo(key.getEncoded());
        return pbes1.getKeySpec(SecretKeyFactory.getInstance(pbes1.getAlgName())
                        .generateSecret(new PBEKeySpec(password.toCharArray())))
                .getEncoded();
    }

    /** RFC 8018. The JDK's parser lacks AES-192 and triple DES, which is the default of {@code openssl req}. */
    private static byte[] pbes2(PBES2Parameters scheme, byte[] encrypted, String password)
            throws IOException, GeneralSecurityException {
        var algorithm = AlgorithmIdentifier.getInstance(scheme.getEncryptionScheme());
        int keyBits = DefaultSecretKeySizeProvider.INSTANCE.getKeySize(algorithm);
        if (keyBits < 0
                || !(scheme.getKeyDerivationFunc().getParameters() instanceof PBKDF2Params derivation)
                || !DERIVATIONS.containsKey(derivation.getPrf().getAlgorithm())) {
            throw new NoSuchAlgorithmException();
        }
        int iterations = derivation.getIterationCount().intValueExact();
        byte[] key = SecretKeyFactory.getInstance(
                        DERIVATIONS.get(derivation.getPrf().getAlgorithm()))
                .generateSecret(new PBEKeySpec(password.toCharArray(), derivation.getSalt(), iterations, keyBits))
                .getEncoded();
        Object cipher;
        try {
            cipher = CipherFactory.createContentCipher(false, new KeyParameter(key), algorithm);
        } catch (IllegalArgumentException unknown) {
            throw new NoSuchAlgorithmException(unknown);
        }
        var decrypted = new ByteArrayOutputStream();
        try (OutputStream out = CipherFactory.createOutputStream(decrypted, cipher)) {
            out.write(encrypted);
        }
        return decrypted.toByteArray();
    }
}
