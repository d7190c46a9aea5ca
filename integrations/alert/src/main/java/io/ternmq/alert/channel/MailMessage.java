package io.ternmq.alert.channel;

import io.ternmq.admin.MailSecurity;
import jakarta.mail.Message.RecipientType;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.AddressException;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.eclipse.angus.mail.smtp.SMTPAddressFailedException;

final class MailMessage {
    private static final String TIMEOUT_MS = "10000";
    private static final int TEXT_BYTES_MAX = 200_000;

    private MailMessage() {}

    /** Sends to every recipient that the server accepts. The exception names the rejected ones. */
    static void send(Channel channel, AlertNotification notification, long nowMs) throws DeliveryException {
        MailServer server = Objects.requireNonNull(channel.mail());
        Session session = Session.getInstance(properties(server));
        List<String> rejected = new ArrayList<>();
        boolean isSent = false;
        try {
            MimeMessage message = new MimeMessage(session);
            message.setFrom(new InternetAddress(server.from(), true));
            for (String address : server.to()) {
                try {
                    message.addRecipient(RecipientType.TO, new InternetAddress(address, true));
                } catch (AddressException malformed) {
                    rejected.add(address + " (" + malformed.getMessage() + ")");
                }
            }
            String keyword = channel.keyword() == null ? "" : channel.keyword() + " ";
            message.setSubject(keyword + notification.title(), StandardCharsets.UTF_8.name());
            message.setText(notification.text(TEXT_BYTES_MAX), StandardCharsets.UTF_8.name());
            message.setHeader(
                    "Date",
                    DateTimeFormatter.RFC_1123_DATE_TIME.format(
                            Instant.ofEpochMilli(nowMs).atOffset(ZoneOffset.UTC)));
            message.saveChanges();
            try (Transport transport = session.getTransport()) {
                transport.connect(server.host(), server.port(), server.user(), channel.secret());
                transport.sendMessage(message, message.getAllRecipients());
                isSent = true;
            }
        } catch (SendFailedException failed) {
            isSent = failed.getValidSentAddresses() != null && failed.getValidSentAddresses().length > 0;
            boolean hasRejections = addRejections(failed, rejected);
            if (!hasRejections && rejected.size() < server.to().size()) {
                throw new DeliveryException(describe(failed), isSent);
            }
        } catch (MessagingException failure) {
            throw new DeliveryException(describe(failure));
        }
        if (!rejected.isEmpty()) {
            throw new DeliveryException(
                    "rejected recipients: " + String.join(", ", rejected) + (isSent ? "; sent to the others" : ""),
                    isSent);
        }
    }

    /** Adds the recipients that the server rejected, each with its response. Returns whether there were any. */
    private static boolean addRejections(SendFailedException failed, List<String> rejected) {
        int before = rejected.size();
        Exception next = failed.getNextException();
        while (next instanceof MessagingException cause) {
            if (cause instanceof SMTPAddressFailedException address) {
                rejected.add(address.getAddress() + " ("
                        + String.valueOf(address.getMessage()).strip() + ")");
            }
            next = cause.getNextException();
        }
        return rejected.size() > before;
    }

    private static Properties properties(MailServer server) {
        boolean isTls = server.security() == MailSecurity.TLS;
        String protocol = isTls ? "smtps" : "smtp";
        Properties properties = new Properties();
        properties.setProperty("mail.transport.protocol", protocol);
        String prefix = "mail." + protocol + ".";
        properties.setProperty(prefix + "auth", Boolean.toString(server.user() != null));
        properties.setProperty(prefix + "sendpartial", "true");
        properties.setProperty(prefix + "connectiontimeout", TIMEOUT_MS);
        properties.setProperty(prefix + "timeout", TIMEOUT_MS);
        properties.setProperty(prefix + "writetimeout", TIMEOUT_MS);
        properties.setProperty(prefix + "ssl.checkserveridentity", "true");
        if (server.security() == MailSecurity.STARTTLS) {
            properties.setProperty(prefix + "starttls.enable", "true");
            properties.setProperty(prefix + "starttls.required", "true");
        }
        return properties;
    }

    private static String describe(MessagingException failure) {
        Exception next = failure.getNextException();
        return failure.getMessage() + (next == null ? "" : ": " + next.getMessage());
    }
}
