package io.ternmq.alert.channel;

import io.ternmq.admin.MailSecurity;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An SMTP server with the sender and recipients. Stored as JSON.
 *
 * @param user null if the server needs no login
 */
public record MailServer(
        String host,
        int port,
        MailSecurity security,
        @Nullable String user,
        String from,
        List<String> to) {
    private static final int PORT_MAX = 65_535;
    private static final int RECIPIENTS_MAX = 50;

    public MailServer {
        to = List.copyOf(to);
        check(!host.isBlank(), "host: missing", "the name of a mail server");
        check(port > 0 && port <= PORT_MAX, "port: " + port, "1.." + PORT_MAX);
        check(!to.isEmpty() && to.size() <= RECIPIENTS_MAX, "to: " + to.size() + " addresses", "1.." + RECIPIENTS_MAX);
        checkAddress("from", from);
        to.forEach(address -> checkAddress("to", address));
    }

    private static void checkAddress(String field, String address) {
        boolean isPlain = address.chars().noneMatch(c -> c <= ' ' || c == ',');
        check(isPlain && address.indexOf('@') > 0, field + ": " + address, "an address such as ops@example.org");
    }

    private static void check(boolean isValid, String what, String expected) {
        if (!isValid) {
            throw new RejectedException(ErrorCode.ILLEGAL, what + " (expected: " + expected + ")");
        }
    }
}
