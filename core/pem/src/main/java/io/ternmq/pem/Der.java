package io.ternmq.pem;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * One element of ASN.1 in DER, for the parts of keys and certificates that the JDK has no public parser for. The Java
 * client reads them too, and has no library for that. Malformed input causes an {@link IllegalArgumentException}.
 */
final class Der {
    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int SEQUENCE = 0x30;
    static final int CONTEXT_0 = 0xA0;

    private static final int LONG_LENGTH = 0x80;
    private static final int LENGTH_BYTES_MAX = 3;

    private final int tag;
    private final byte[] content;

    private Der(int tag, byte[] content) {
        this.tag = tag;
        this.content = content;
    }

    static Der of(int tag, byte[] content) {
        return new Der(tag, content);
    }

    static Der sequence(Der... elements) {
        var out = new ByteArrayOutputStream();
        Stream.of(elements).forEach(element -> out.writeBytes(element.encoded()));
        return new Der(SEQUENCE, out.toByteArray());
    }

    /** Returns the element at the start of the bytes. */
    static Der first(byte[] bytes) {
        return read(ByteBuffer.wrap(bytes));
    }

    static List<Der> all(byte[] bytes) {
        List<Der> elements = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
            elements.add(read(in));
        }
        return elements;
    }

    private static Der read(ByteBuffer in) {
        require(in.remaining() >= 2);
        int tag = Byte.toUnsignedInt(in.get());
        int length = Byte.toUnsignedInt(in.get());
        if (length >= LONG_LENGTH) {
            int lengthBytes = length - LONG_LENGTH;
            require(lengthBytes <= Math.min(LENGTH_BYTES_MAX, in.remaining()));
            length = 0;
            for (int i = 0; i < lengthBytes; i++) {
                length = length << Byte.SIZE | Byte.toUnsignedInt(in.get());
            }
        }
        require(length <= in.remaining());
        byte[] content = new byte[length];
        in.get(content);
        return new Der(tag, content);
    }

    int tag() {
        return tag;
    }

    byte[] content() {
        return content;
    }

    /** Returns the content in hexadecimal, which is how this package compares object ids. */
    String hex() {
        return HexFormat.of().formatHex(content);
    }

    BigInteger integer() {
        require(tag == INTEGER);
        return new BigInteger(content);
    }

    List<Der> children() {
        return all(content);
    }

    Der child(int index) {
        List<Der> children = children();
        require(index < children.size());
        return children.get(index);
    }

    byte[] encoded() {
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.length < LONG_LENGTH) {
            out.write(content.length);
        } else {
            int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(content.length) / Byte.SIZE;
            out.write(LONG_LENGTH + lengthBytes);
            for (int i = lengthBytes - 1; i >= 0; i--) {
                out.write(content.length >> (i * Byte.SIZE));
            }
        }
        out.writeBytes(content);
        return out.toByteArray();
    }

    private static void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw new IllegalArgumentException("malformed DER");
        }
    }
}
