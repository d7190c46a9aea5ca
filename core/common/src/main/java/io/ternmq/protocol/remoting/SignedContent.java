package io.ternmq.protocol.remoting;

import java.util.Arrays;
import java.util.Set;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/**
 * Computes the content that RocketMQ clients sign: the request's field values sorted by field name, followed by the
 * body. The signature field is left out. Reusable and does not allocate per field; not thread-safe.
 */
public final class SignedContent {
    /** The user name, which RocketMQ calls the access key. */
    public static final String ACCESS_KEY = "AccessKey";

    /** The token that accompanies temporary credentials. Without an access key, it is a bearer token. */
    public static final String SECURITY_TOKEN = "SecurityToken";

    /** The Base64-encoded HMAC-SHA1 signature. */
    public static final String SIGNATURE = "Signature";

    /** The fields that a signature adds to a request. */
    public static final Set<String> SIGNATURE_FIELDS = Set.of(ACCESS_KEY, SECURITY_TOKEN, SIGNATURE);

    /** Clients up to 4.9.3 add this field to a query after signing it. */
    private static final String ADDED_LATER = "_UNIQUE_KEY_QUERY";

    private int[] order = new int[32];

    /**
     * Returns whether the client may have added a field after signing. If so, verify both with and without that field.
     */
    public static boolean isAmbiguous(RemotingFrame request) {
        return request.fields().find(ADDED_LATER) >= 0;
    }

    /** @param withLateField whether to include the field that some clients add after signing */
    public void addTo(Mac mac, RemotingFrame request, boolean withLateField) {
        HeaderFields fields = request.fields();
        int count = sort(fields, withLateField ? null : ADDED_LATER);
        for (int i = 0; i < count; i++) {
            int field = order[i];
            mac.update(fields.text(), fields.valueBegin(field), fields.valueEnd(field) - fields.valueBegin(field));
        }
        if (request.body().isReadable()) {
            mac.update(request.body().nioBuffer());
        }
    }

    /**
     * Uses insertion sort, since there are about twenty fields, often nearly sorted. If a name occurs twice, the last
     * one wins.
     */
    private int sort(HeaderFields fields, @Nullable String without) {
        if (order.length <= fields.count()) {
            order = new int[2 * fields.count()];
        }
        int count = 0;
        for (int field = 0; field < fields.count(); field++) {
            if (fields.nameIs(field, SIGNATURE) || (without != null && fields.nameIs(field, without))) {
                continue;
            }
            int at = count;
            int compared = 1;
            while (at > 0 && (compared = compare(fields, order[at - 1], field)) > 0) {
                at--;
            }
            if (at > 0 && compared == 0) {
                order[at - 1] = field;
            } else {
                System.arraycopy(order, at, order, at + 1, count - at);
                order[at] = field;
                count++;
            }
        }
        return count;
    }

    /** Compares bytes, which matches String order for all characters used in field names. */
    private static int compare(HeaderFields fields, int one, int other) {
        byte[] text = fields.text();
        return Arrays.compareUnsigned(
                text, fields.nameBegin(one), fields.nameEnd(one), text, fields.nameBegin(other), fields.nameEnd(other));
    }
}
