package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ternmq.Admin;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.contract.Target.Setup;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Probes each row of the manual's table of differences between engines. */
@Tag("slow")
class EngineDifferencesTest {

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "FILE", "SERVER", "POSTGRESQL"})
    void enginesDifferAsDocumented(Setup setup) throws Exception {
        try (Target target = new Target(setup, 0, folder, SERVER::queue, setup.databaseUrl());
                Connection connection = DriverManager.getConnection(Setup.POSTGRESQL.databaseUrl())) {
            connection.setAutoCommit(false);
            TernMQ mq = target.open().mq;
            Admin admin = mq.admin();
            admin.putTopic("probe", 1);
            mq.consumer("probe").on("missing", message -> {}).start();
            assertThat(Stream.of(EngineFeature.values()).filter(feature -> switch (feature) {
                        case SHARING -> seesProbe(target);
                        case SHARED_PARTITIONS ->
                            target.has(EngineFeature.SHARING) && sharesPartition(mq, target.open().mq);

                        case ALLOCATION ->
                            isSupported(() -> mq.consumer("allocating")
                                    .allocate((member, members, partitions) -> partitions)
                                    .on("probe", message -> {})
                                    .start());
                        case JOINING -> isSupported(() -> mq.joining(connection).send(Message.to("probe")));
                        case BACKUP -> isSupported(admin::backup);
                        case FEATURE_LEVEL -> isSupported(admin::featureLevel);
                        case WRITE_ONLY ->
                            isSupported(() -> admin.configureTopic("probe", topic -> topic.readable(false)));
                        case READ_ONLY_IS_OUTAGE ->
                            isSupported(() -> admin.configureTopic("probe", topic -> topic.writable(false)))
                                    && catchThrowable(() -> mq.producer()
                                                    .attempts(1)
                                                    .open()
                                                    .send(Message.to("probe")))
                                            instanceof UnavailableException;
                        case TOPIC_CREATION -> admin.topic("missing").isPresent();
                        case RETRY_IN_TOPIC -> storesRetryInTopic(mq);
                    }))
                    .hasSameElementsAs(EngineFeature.documentedFor(setup.scheme));
        }
    }

    private static boolean seesProbe(Target target) {
        try {
            return target.open().mq.admin().topic("probe").isPresent();
        } catch (TernMQException locked) {
            return false;
        }
    }

    private static boolean sharesPartition(TernMQ one, TernMQ other) {
        one.admin().putTopic("single", 1);
        try (Receiver first = one.receiver("sharing", "single").open();
                Receiver second = other.receiver("sharing", "single").open()) {
            one.send(List.of(Message.to("single"), Message.to("single")));
            return Stream.of(first, second)
                    .noneMatch(each -> each.receive(1, Duration.ofMinutes(1), Duration.ofSeconds(1))
                            .isEmpty());
        }
    }

    private static boolean storesRetryInTopic(TernMQ mq) {
        String id = mq.send(Message.to("retried")).id();
        try (Receiver receiver = mq.receiver("retrying", "retried").open()) {
            receiver.receive(1, Duration.ofMinutes(1), Waits.PATIENCE).get(0).deadLetter();
            mq.admin().deadLetters("retrying").retry(id);
            receiver.receive(1, Duration.ofMinutes(1), Waits.PATIENCE).get(0).ack();
        }
        return mq.admin().messages("retried").browse(MessageSelection.ALL).count() > 1;
    }

    private static boolean isSupported(Runnable call) {
        try {
            call.run();
            return true;
        } catch (TernMQException rejected) {
            return !(rejected instanceof UnsupportedException);
        }
    }
}
