package io.ternmq.http.messaging;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import io.ternmq.http.call.BodyEncodings;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** @param authorization null if absent */
record FastPathHeaders(String host, @Nullable String authorization, int contentBytes) {
    /**
     * The largest body that takes the fast path. Larger bodies arrive in many parts, and the Vert.x overhead is small
     * compared with the cost of reading them.
     */
    static final int CONTENT_BYTES_MAX = 64 * 1024;

    private static final AsciiString[] IGNORED_HEADERS = {
        HttpHeaderNames.USER_AGENT,
        HttpHeaderNames.ACCEPT,
        HttpHeaderNames.ACCEPT_ENCODING,
        HttpHeaderNames.ACCEPT_LANGUAGE
    };

    /** Returns null if there is any unknown header, leaving the request to Vert.x. */
    static @Nullable FastPathHeaders of(HttpHeaders headers) {
        String host = null;
        String authorization = null;
        int contentBytes = -1;
        Iterator<Map.Entry<CharSequence, CharSequence>> all = headers.iteratorCharSequence();
        while (all.hasNext()) {
            Map.Entry<CharSequence, CharSequence> header = all.next();
            CharSequence name = header.getKey();
            CharSequence value = header.getValue();
            if (HttpHeaderNames.HOST.contentEqualsIgnoreCase(name) && host == null) {
                host = value.toString();
            } else if (HttpHeaderNames.CONTENT_LENGTH.contentEqualsIgnoreCase(name) && contentBytes < 0) {
                contentBytes = length(value);
            } else if (HttpHeaderNames.AUTHORIZATION.contentEqualsIgnoreCase(name) && authorization == null) {
                authorization = value.toString();
            } else if (!isIgnorable(name, value)) {
                return null;
            }
        }
        return host == null || contentBytes < 0 ? null : new FastPathHeaders(host, authorization, contentBytes);
    }

    private static boolean isIgnorable(CharSequence name, CharSequence value) {
        if (HttpHeaderNames.CONTENT_TYPE.contentEqualsIgnoreCase(name)) {
            String type = value.toString();
            return !SendResource.isEnvelope(type) && !BodyEncodings.isForm(type);
        }
        if (HttpHeaderNames.CONNECTION.contentEqualsIgnoreCase(name)) {
            return HttpHeaderValues.KEEP_ALIVE.contentEqualsIgnoreCase(value);
        }
        for (AsciiString known : IGNORED_HEADERS) {
            if (known.contentEqualsIgnoreCase(name)) {
                return true;
            }
        }
        return false;
    }

    /** Returns a negative value for a malformed or too large length. */
    private static int length(CharSequence digits) {
        int length = 0;
        for (int i = 0; i < digits.length(); i++) {
            int digit = digits.charAt(i) - '0';
            if (digit < 0 || digit > 9 || length > CONTENT_BYTES_MAX) {
                return -1;
            }
            length = 10 * length + digit;
        }
        return digits.length() == 0 || length > CONTENT_BYTES_MAX ? -1 : length;
    }
}
