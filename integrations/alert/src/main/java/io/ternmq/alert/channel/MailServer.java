package io.ternmq.alert.channel;

import io.ternmq.admin.MailSecurity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An SMTP server with the sender and recipients.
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
        Channel.check(!host.isBlank(), "host: missing", "the name of a mail server");
        Channel.check(port > 0 && port <= PORT_MAX, "port: " + port, "1.." + PORT_MAX);
        Channel.check(
                !to.isEmpty() && to.size() <= RECIPIENTS_MAX,
                "to: " + to.size() + " addresses",
                "1.." + RECIPIENTS_MAX);
        checkAddress("from", from);
        to.forEach(address -> checkAddress("to", address));
    }

    private static void checkAddress(String field, String address) {
        boolean isPlain = address.chars().noneMatch(c -> c <= ' ' || c == ',');
        Channel.check(
                isPlain && address.indexOf('@') > 0, field + ": " + address, "an address such as ops@example.org");
    }
}
