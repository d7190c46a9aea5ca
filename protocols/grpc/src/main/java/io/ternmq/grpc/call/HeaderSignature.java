package io.ternmq.grpc.call;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The credentials of RocketMQ's clients, from the header {@code authorization: MQv2-HMAC-SHA1 Credential=USER,
 * SignedHeaders=x-mq-date-time, Signature=HEX}. Only the call's timestamp is signed. Its age cannot be checked,
 * because some clients label local time as UTC.
 *
 * @param user the access key, in RocketMQ's terms
 * @param signature the HMAC-SHA1; empty if malformed
 */
// The record's equals method is not used; only the authenticator compares signatures.
@SuppressWarnings("ArrayRecordComponent")
record HeaderSignature(String user, byte[] signature, String dateTime) {
    /** Some clients append a region and a service to the user name. */
    private static final Pattern FORM =
            Pattern.compile(".*Credential=([^,/ ]+)[^,]*,.*Signature=([0-9a-fA-F]{40})\\b.*");

    /** Parses the header. A malformed one yields a signature that fails verification. */
    static HeaderSignature parse(String authorization, String dateTime) {
        Matcher matcher = FORM.matcher(authorization);
        return matcher.matches()
                ? new HeaderSignature(matcher.group(1), HexFormat.of().parseHex(matcher.group(2)), dateTime)
                : new HeaderSignature("", new byte[0], dateTime);
    }
}
