package io.ternmq.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.AlertAdmin;
import io.ternmq.admin.ChannelKind;
import io.ternmq.admin.MailSecurity;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChannelChangesTest {

    @ParameterizedTest
    @CsvSource({"STARTTLS, 587", "TLS, 465", "NONE, 587"})
    void theDefaultMailPortFollowsTheSecurity(MailSecurity security, int port) {
        var change = new AlertAdmin.ChannelChange(
                "ops",
                ChannelKind.EMAIL,
                null,
                null,
                null,
                null,
                "localhost",
                null,
                security,
                null,
                "mq@example.org",
                List.of("ops@example.org"));

        assertThat(ChannelChanges.apply(change, "ops", null).mail().port()).isEqualTo(port);
    }
}
