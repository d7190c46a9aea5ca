package io.ternmq.http.call;

import io.netty.handler.codec.http.HttpUtil;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** Rejects a request whose body would not be stored or read as its sender meant. */
public final class BodyEncodings {

    private static final String MULTIPART = "multipart/form-data";
    private static final Set<String> JSON_CHARSETS = Set.of("utf-8", "utf8", "us-ascii", "utf-16");

    private BodyEncodings() {}

    /** The server decompresses no request, and consumers would not learn of the encoding. */
    static void requireDecoded(MultiMap headers) {
        requireOnly(headers, "Content-Encoding", "identity");
        requireOnly(headers, "Transfer-Encoding", "chunked");
    }

    private static void requireOnly(MultiMap headers, String name, String decoded) {
        for (String value : headers.getAll(name)) {
            if (!value.isBlank() && !value.strip().equalsIgnoreCase(decoded)) {
                throw unsupported(name, value, "none, or " + decoded + "; the server does not decompress a request");
            }
        }
    }

    /** Bytes of another character set can also be valid UTF-8, for other characters. ASCII is the same in all. */
    static void requireUnicode(MultiMap headers, byte[] body) {
        CharSequence charset = HttpUtil.getCharsetAsSequence(contentType(headers));
        String name = Objects.toString(charset, "utf-8")
                .split(";", -1)[0]
                .replace("\"", "")
                .strip();
        if (!JSON_CHARSETS.contains(name.toLowerCase(Locale.ROOT)) && !isAscii(body)) {
            throw unsupported("charset", name, "UTF-8");
        }
    }

    private static boolean isAscii(byte[] body) {
        for (byte b : body) {
            if (b < 0) {
                return false;
            }
        }
        return true;
    }

    /** Checks a body that is stored byte for byte. */
    static void requireRaw(HttpServerRequest request, int bodyBytes) {
        MultiMap headers = request.headers();
        // In HTTP/2, an empty body needs no header, and so cannot be told from a missing one.
        boolean isDeclared = request.version() == HttpVersion.HTTP_2
                || headers.contains("Content-Length")
                || headers.contains("Transfer-Encoding");
        if (isForm(contentType(headers))) {
            throw unsupported("Content-Type", MULTIPART, "the message's own bytes, as curl --data-binary sends them");
        } else if (bodyBytes == 0 && !isDeclared) {
            throw ProblemException.invalid(
                    "body", "missing", "the message's body; for an empty one, Content-Length: 0");
        }
    }

    /** Returns whether the body is an HTML form's upload, whose parts the server does not extract. */
    public static boolean isForm(String contentType) {
        return contentType.regionMatches(true, 0, MULTIPART, 0, MULTIPART.length());
    }

    private static String contentType(MultiMap headers) {
        return Objects.requireNonNullElse(headers.get("Content-Type"), "");
    }

    private static ProblemException unsupported(String field, String value, String expected) {
        return new ProblemException(Problem.of(
                415, "unsupported-encoding", "The body's encoding is not supported", field, value, expected));
    }
}
