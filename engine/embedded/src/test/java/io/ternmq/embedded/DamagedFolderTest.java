package io.ternmq.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Message;
import io.ternmq.Reader;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.UnavailableException;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.runtime.EngineMQ;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log that found damage may hide changes of state in it: it is written again when somebody says so. */
class DamagedFolderTest {

    private static final Duration WAIT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    @Test
    void damageIsReadOnlyUntilItIsAccepted() throws IOException {
        try (TernMQ mq = queue().open()) {
            for (int i = 0; i < 20; i++) {
                mq.send(Message.to("orders").body("message " + i));
            }
        }
        damage();

        try (TernMQ mq = queue().open()) {
            assertThatThrownBy(() -> mq.send(Message.to("orders").body("x"))).isInstanceOf(UnavailableException.class);
        }
        try (TernMQ mq = queue().set("accept-damage", "true").open()) {
            assertThat(mq.send(Message.to("orders").body("x")).offset()).isNotNegative();
        }
        try (TernMQ mq = queue().open()) {
            assertThat(mq.send(Message.to("orders").body("x")).offset()).isNotNegative();
        }
    }

    @Test
    void aCorruptMessageIsCountedForEachGroupThatSkipsIt() throws IOException {
        try (TernMQ mq = queue().open()) {
            mq.admin().putTopic("orders", 1);
            List.of("first", "CORRUPT", "last")
                    .forEach(body -> mq.send(Message.to("orders").body(body)));
        }
        Path segment = folder.resolve("shard-0/log/" + "0".repeat(20) + ".log");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[new String(bytes, ISO_8859_1).indexOf("CORRUPT")] ^= 1;
        Files.write(segment, bytes);

        try (TernMQ mq = queue().open();
                Reader anonymous = mq.reader("orders").open();
                Reader audit = mq.reader("orders").group("audit").open();
                Receiver billing = mq.receiver("billing", "orders").open()) {
            assertThat(anonymous.read(10, WAIT)).hasSize(2);
            assertThat(unreadable(mq)).isZero();
            assertThat(audit.read(10, WAIT)).hasSize(2);
            assertThat(unreadable(mq)).isOne();
            assertThat(billing.receive(10, WAIT, WAIT)).hasSize(2);
            assertThat(unreadable(mq)).isEqualTo(2);
        }
    }

    private static double unreadable(TernMQ mq) {
        return EngineMQ.engineOf(mq).serverAdmin().monitor().metrics().stream()
                .flatMap(snapshot -> snapshot.families().stream())
                .filter(family -> family.name().equals("ternmq_discarded_messages"))
                .flatMap(family -> family.samples().stream())
                .filter(sample -> sample.labels().contains("unreadable"))
                .mapToDouble(MetricsSnapshot.Sample::value)
                .sum();
    }

    private TernMQBuilder queue() {
        return TernMQ.at("file:" + folder);
    }

    /** Spoils the second half of the log, and takes away what would make reading it unnecessary. */
    private void damage() throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder.resolve("shard-0"))) {
            files = all.filter(Files::isRegularFile).sorted().toList();
        }
        for (Path file : files) {
            String name = String.valueOf(file.getFileName());
            if (name.startsWith("checkpoint-")) {
                Files.delete(file);
            } else if (name.endsWith(".log")) {
                spoil(file);
            }
        }
    }

    private static void spoil(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        for (int i = end / 2; i < end * 3 / 4; i += 20) {
            bytes[i] ^= 1;
        }
        Files.write(segment, bytes);
    }
}
