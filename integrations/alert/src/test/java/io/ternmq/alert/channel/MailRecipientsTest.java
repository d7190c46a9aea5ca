package io.ternmq.alert.channel;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ternmq.admin.ChannelKind;
import io.ternmq.admin.MailSecurity;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses a scripted SMTP server, because GreenMail accepts every recipient. */
class MailRecipientsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gone@example.org ops@example.org | <ops@example.org> | gone@example.org (550 no such user); sent to the others
            ops@example.org full@example.org | <ops@example.org> | full@example.org (452 mailbox full); sent to the others
            a@b@example.org ops@example.org  | <ops@example.org> | a@b@example.org (
            gone@example.org                 | ''                | gone@example.org (550 no such user)
            """)
    void aRejectedRecipientIsReportedAndDoesNotStopTheMail(String to, String reached, String report) throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<List<String>> recipients = new FutureTask<>(() -> serve(listener));
            new Thread(recipients, "smtp").start();
            MailServer mail = new MailServer(
                    "127.0.0.1",
                    listener.getLocalPort(),
                    MailSecurity.NONE,
                    null,
                    "mq@example.org",
                    List.of(to.split(" ", -1)));
            Channel channel = new Channel("mail", ChannelKind.EMAIL, null, null, null, mail, true);

            DeliveryException problem = catchThrowableOfType(
                    DeliveryException.class,
                    () -> new NotificationSender(() -> 0).send(channel, AlertNotification.test("broker-a")));

            assertThat(String.join(" ", recipients.get(1, TimeUnit.MINUTES))).isEqualTo(reached);
            assertThat(problem).hasMessageStartingWith("rejected recipients: " + report);
            assertThat(problem.isPartial()).isEqualTo(!reached.isEmpty());
        }
    }

    /** Serves one connection, and returns the recipients of the message that it accepted. */
    private static List<String> serve(ServerSocket listener) throws IOException {
        List<String> accepted = new ArrayList<>();
        boolean isSent = false;
        try (Socket socket = listener.accept()) {
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            String response = "220 ready";
            while (true) {
                socket.getOutputStream().write((response + "\r\n").getBytes(US_ASCII));
                String line = in.readLine();
                if (response.startsWith("354")) {
                    while (!line.equals(".")) {
                        line = in.readLine();
                    }
                    isSent = true;
                }
                if (line == null || line.equals("QUIT")) {
                    return isSent ? accepted : List.of();
                }
                response = line.equals("DATA") ? "354 go on" : "250 ok";
                if (line.startsWith("RCPT TO:<gone")) {
                    response = "550 no such user";
                } else if (line.startsWith("RCPT TO:<full")) {
                    response = "452 mailbox full";
                } else if (line.startsWith("RCPT TO:")) {
                    accepted.add(line.substring("RCPT TO:".length()));
                }
            }
        }
    }
}
