package io.ternmq.pem;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Wraps OpenSSL's traditional private keys, which cert-manager issues by default, in the PKCS#8 that Java reads. */
final class Pkcs8 {
    private static final Pattern TRADITIONAL =
            Pattern.compile("-----BEGIN (RSA|EC) PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END \\1 PRIVATE KEY-----");

    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final int CURVE = 0xA0;
    private static final int LONG_LENGTH = 0x80;
    private static final byte[] VERSION = {2, 1, 0};
    private static final byte[] RSA_ALGORITHM = HexFormat.of().parseHex("06092a864886f70d0101010500");
    private static final byte[] EC_ALGORITHM = HexFormat.of().parseHex("06072a8648ce3d0201");

    private Pkcs8() {}

    /** Converts the keys in PKCS#1 (RSA) and SEC 1 (EC). One that is encrypted or names no curve stays as it is. */
    static String convert(String pem) {
        return TRADITIONAL.matcher(pem).replaceAll(block -> {
            try {
                byte[] key = Base64.getMimeDecoder().decode(block.group(2));
                byte[] algorithm = block.group(1).equals("RSA")
                        ? element(SEQUENCE, RSA_ALGORITHM)
                        : element(SEQUENCE, EC_ALGORITHM, content(CURVE, content(SEQUENCE, key)));
                byte[] wrapped = element(SEQUENCE, VERSION, algorithm, element(OCTET_STRING, key));
                return "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(wrapped)
                        + "\n-----END PRIVATE KEY-----";
            } catch (IllegalArgumentException | BufferUnderflowException malformed) {
                return block.group();
            }
        });
    }

    /** Returns the content of the first DER element with this tag. */
    private static byte[] content(int tag, byte[] elements) {
        ByteBuffer in = ByteBuffer.wrap(elements);
        while (true) {
            int found = Byte.toUnsignedInt(in.get());
            int length = Byte.toUnsignedInt(in.get());
            if (length >= LONG_LENGTH) {
                length = length == LONG_LENGTH + 1 ? Byte.toUnsignedInt(in.get()) : in.getChar();
            }
            byte[] content = new byte[length];
            in.get(content);
            if (found == tag) {
                return content;
            }
        }
    }

    private static byte[] element(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xFF) {
            out.write(LONG_LENGTH + 2);
            out.write(length >> Byte.SIZE);
        } else if (length >= LONG_LENGTH) {
            out.write(LONG_LENGTH + 1);
        }
        out.write(length);
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
