package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ternmq.GroupSettings;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Administration of a queue on disk. */
class FileAdminTest extends AdminContract {

    @Override
    TernMQBuilder queue() {
        return TernMQ.at("file:" + folder);
    }

    @Test
    void settingsThatOnlyALogHasAreKept() {
        List<Duration> delays = List.of(Duration.ofSeconds(1), Duration.ofSeconds(5));
        mq.admin()
                .configureGroup(group, settings -> settings.retryDelays(delays).ordered(true));
        mq.admin().configureTopic(topic, settings -> settings.writable(false));
        mq.close();
        mq = queue().open();

        assertThat(mq.admin().group(group).orElseThrow().settings())
                .isEqualTo(new GroupSettings(true, true, 17, delays, Map.of()));
        assertThatThrownBy(() -> mq.send(Message.to(topic).body("x"))).isInstanceOf(InvalidRequestException.class);
    }

    /** An interrupt closes a file channel that the interrupted thread uses. */
    @Test
    void anInterruptedCallerDoesNotHarmTheLog() {
        String id = mq.send(Message.to(topic).body("x")).id();
        mq.close();
        mq = queue().open();
        Thread.currentThread().interrupt();
        Throwable failure = catchThrowable(() -> mq.admin().messages(topic).find(id));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(failure == null || failure instanceof OutcomeUnknownException)
                .isTrue();

        mq.send(Message.to(topic).body("y"));
        assertThat(mq.admin().messages(topic).browse(MessageSelection.ALL)).hasSize(2);
    }
}
