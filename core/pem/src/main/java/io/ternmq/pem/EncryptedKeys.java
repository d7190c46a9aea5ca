package io.ternmq.pem;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts private keys. An unknown algorithm causes a {@link NoSuchAlgorithmException}. A wrong password causes
 * another exception or, rarely, a result that is no key.
 */
final class EncryptedKeys {
    private static final Pattern DEK_INFO = Pattern.compile("DEK-Info: *([\\w-]+),(\\p{XDigit}{16,})");
    private static final int SALT_BYTES = 8;

    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final Map<String, String> HASHES = Map.of(
            "2a864886f70d0207", "SHA1",
            "2a864886f70d0208", "SHA224",
            "2a864886f70d0209", "SHA256",
            "2a864886f70d020a", "SHA384",
            "2a864886f70d020b", "SHA512");

    /** Named as in OpenSSL's header, without the suffix CBC. */
    private enum BlockCipher {
        AES_128("AES", 16, "608648016503040102"),
        AES_192("AES", 24, "608648016503040116"),
        AES_256("AES", 32, "60864801650304012a"),
        DES_EDE3("DESede", 24, "2a864886f70d0307");

        private final String algorithm;
        private final int keyBytes;
        private final String objectId;

        BlockCipher(String algorithm, int keyBytes, String objectId) {
            this.algorithm = algorithm;
            this.keyBytes = keyBytes;
            this.objectId = objectId;
        }

        static BlockCipher of(String nameOrObjectId) throws NoSuchAlgorithmException {
            return Stream.of(values())
                    .filter(one -> nameOrObjectId.equals(one.objectId)
                            || nameOrObjectId.equals(one.name().replace('_', '-') + "-CBC"))
                    .findAny()
                    .orElseThrow(NoSuchAlgorithmException::new);
        }

        @SuppressWarnings("InsecureCryptoUsage") // the file's author has chosen the cipher
        byte[] decrypt(byte[] key, byte[] iv, byte[] encrypted) throws GeneralSecurityException {
            Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
            cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, 0, keyBytes, algorithm), new IvParameterSpec(iv));
            return cipher.doFinal(encrypted);
        }
    }

    private EncryptedKeys() {}

    static boolean isEncrypted(PemFile.Block key) {
        return key.label().startsWith("ENCRYPTED") || key.body().contains("DEK-Info");
    }

    static byte[] decrypt(PemFile.Block key, String password) throws IOException, GeneralSecurityException {
        Matcher header = DEK_INFO.matcher(key.body());
        if (header.find()) {
            byte[] iv = HexFormat.of().parseHex(header.group(2));
            return traditional(BlockCipher.of(header.group(1)), iv, key.decode(), password);
        }
        Der info = Der.first(key.decode());
        return info.child(0).child(0).hex().equals(PBES2)
                ? pbes2(info.child(0).child(1), info.child(1).content(), password)
                : pbes1(new EncryptedPrivateKeyInfo(info.encoded()), password);
    }

    /** OpenSSL's own scheme derives the key with repeated MD5, and takes the salt from the IV. */
    private static byte[] traditional(BlockCipher cipher, byte[] iv, byte[] encrypted, String password)
            throws GeneralSecurityException {
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        var key = new ByteArrayOutputStream();
        while (key.size() < cipher.keyBytes) {
            md5.update(password.getBytes(UTF_8));
            md5.update(iv, 0, SALT_BYTES);
            byte[] digest = md5.digest();
            key.writeBytes(digest);
            md5.update(digest);
        }
        return cipher.decrypt(key.toByteArray(), iv, encrypted);
    }

    /** RFC 8018. The JDK's parser lacks AES-192 and triple DES, which is the default of {@code openssl req}. */
    private static byte[] pbes2(Der parameters, byte[] encrypted, String password) throws GeneralSecurityException {
        if (!parameters.child(0).child(0).hex().equals(PBKDF2)) {
            throw new NoSuchAlgorithmException();
        }
        Der derivation = parameters.child(0).child(1);
        List<Der> fields = derivation.children();
        var spec = new PBEKeySpec(
                password.toCharArray(),
                derivation.child(0).content(),
                derivation.child(1).integer().intValue(),
                Byte.SIZE * BlockCipher.AES_256.keyBytes); // a shorter key is a prefix of the longest
        Der last = fields.get(fields.size() - 1);
        String hash = last.tag() == Der.SEQUENCE ? HASHES.get(last.child(0).hex()) : "SHA1";
        byte[] key = SecretKeyFactory.getInstance("PBKDF2WithHmac" + hash)
                .generateSecret(spec)
                .getEncoded();
        Der scheme = parameters.child(1);
        return BlockCipher.of(scheme.child(0).hex())
                .decrypt(key, scheme.child(1).content(), encrypted);
    }

    private static byte[] pbes1(EncryptedPrivateKeyInfo info, String password) throws GeneralSecurityException {
        var key =
                SecretKeyFactory.getInstance(info.getAlgName()).generateSecret(new PBEKeySpec(password.toCharArray()));
        return info.getKeySpec(key).getEncoded();
    }
}
