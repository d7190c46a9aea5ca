package io.ternmq.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class StandbyTailTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration WEEK = Duration.ofDays(7);

    @TempDir
    private Path folder;

    private String[] continuous(String store) {
        return new String[] {"backup.destination=" + folder.resolve(store), "backup.continuous=true"};
    }

    private InProcessStandby standby(String name, String store) throws IOException {
        return new InProcessStandby(folder.resolve(name), folder.resolve(store), continuous(store));
    }

    private static TernMQ connect(ServerFixture server) {
        return TernMQ.open("tern://" + server.address());
    }

    private static void awaitCopy(InProcessStandby standby, ServerFixture server) {
        Instant after = Instant.now().plusMillis(1);
        DocumentedCluster.patiently().until(() -> Instant.now().isAfter(after));
        new ServerCommands(server.address()).succeed("pub marks --body mark");
        standby.awaitDataOf(after);
    }

    private static Message job(String key, String body, Duration delay) {
        return Message.to("jobs").id(key).body(body).delay(delay).replacing(key);
    }

    private static List<TimerAdmin.TimedMessage> timers(TernMQ mq) {
        return EngineMQ.engineOf(mq)
                .serverAdmin()
                .timers()
                .next("jobs", "", 100)
                .messages();
    }

    /** Returns each pending message's id, body and remaining days. */
    private static List<String> pending(TernMQ mq) {
        return timers(mq).stream()
                .map(timer ->
                        timer.message().id() + " " + new String(timer.message().body(), UTF_8) + " "
                                + Duration.between(Instant.now(), timer.deliverAt())
                                        .plus(HOUR)
                                        .toDays())
                .toList();
    }

    private static List<String> bodies(ServerFixture server, String topic) {
        var tern = new ServerCommands(server.address());
        tern.succeed("list " + topic + " --json");
        return tern.bodies();
    }

    private static void awaitBody(ServerFixture server, String body) {
        DocumentedCluster.patiently().until(() -> bodies(server, "jobs").contains(body));
    }

    @Test
    void theLaterVersionOfEachJobWinsAndAFailedTopicFailsAgain() throws Exception {
        try (var second = standby("b", "store")) {
            try (var first = ServerFixture.start(folder.resolve("a"), continuous("store"));
                    TernMQ mq = connect(first)) {
                for (String key : List.of(
                        "replaced", "postponed", "fired", "both", "fired-on-new", "cancelled", "moved", "new-only")) {
                    mq.send(job(key, "first", HOUR));
                }
                for (String id : List.of("plain-moved", "plain-moved-twice", "plain")) {
                    mq.send(Message.to("jobs").id(id).body("first").delay(HOUR));
                }
                mq.send(Message.to("orders").body("poison"));
                mq.send(Message.to("closed").body("kept"));
                awaitCopy(second, first);
            }
            try (var cutOff = ServerFixture.start(folder.resolve("a"));
                    TernMQ mq = connect(cutOff)) {
                var tern = new ServerCommands(cutOff.address());
                mq.send(job("replaced", "old site", WEEK));
                mq.send(job("postponed", "first", WEEK));
                mq.send(job("fired", "fired on the old site", Duration.ofMillis(100)));
                mq.send(job("both", "old site", WEEK));
                mq.send(job("fired-on-new", "old site", WEEK));
                var _ = mq.cancel("jobs", "cancelled");
                for (String id : List.of("moved", "plain-moved", "plain-moved-twice")) {
                    tern.succeed("timer move jobs " + id + " --delay 7d");
                }
                mq.send(Message.to("closed").body("lost"));
                try (var billing = mq.receiver("billing", "orders")
                        .startAt(StartAt.EARLIEST)
                        .open()) {
                    billing.receive(1, HOUR).get(0).deadLetter();
                }
                tern.succeed("dlq retry billing --all");
                awaitBody(cutOff, "fired on the old site");
            }
            assertThat(second.promote("")).isFalse();

            try (var old = standby("a", "store");
                    TernMQ mq = connect(second.server())) {
                var tern = new ServerCommands(second.server().address());
                mq.send(job("both", "new site", Duration.ofDays(2)));
                mq.send(job("new-only", "new site", Duration.ofDays(2)));
                mq.send(job("fired-on-new", "fired on the new site", Duration.ofMillis(100)));
                tern.succeed("timer move jobs plain-moved-twice --delay 2d");
                setWritable(mq, false);
                awaitBody(second.server(), "fired on the new site");
                awaitCopy(old, second.server());
                String append = "tail --append --timeout 30s --connect "
                        + second.server().address();

                assertThat(old.run(append)).as(old.output()).isOne();
                assertThat(old.output())
                        .contains("\"kind\":\"dead-letter\"", "\"kind\":\"retry\"", "'closed' is not writable")
                        .contains("left out the delayed message both of 'jobs'")
                        .contains("has cancelled the delayed message cancelled of 'jobs'")
                        .containsOnlyOnce("has cancelled");
                assertThat(old.run(append)).as(old.output()).isOne();
                setWritable(mq, true);
                assertThat(old.run(append)).as(old.output()).isZero();

                assertThat(bodies(second.server(), "closed")).containsExactlyInAnyOrder("kept", "lost");
                assertThat(bodies(second.server(), "jobs"))
                        .containsExactlyInAnyOrder("fired on the old site", "fired on the new site");
                assertThat(pending(mq))
                        .containsExactlyInAnyOrder(
                                "replaced old site 7",
                                "postponed first 7",
                                "both new site 2",
                                "new-only new site 2",
                                "cancelled first 0",
                                "moved first 7",
                                "plain-moved first 7",
                                "plain-moved-twice first 2",
                                "plain first 0");
                mq.send(job("replaced", "last", HOUR));
                assertThat(pending(mq)).contains("replaced last 0").doesNotContain("replaced old site 7");
            }
        }
    }

    private static void setWritable(TernMQ mq, boolean isWritable) {
        var _ = EngineMQ.engineOf(mq)
                .serverAdmin()
                .topics()
                .put("closed", new TopicAdmin.Change(null, null, null, null, isWritable, null));
    }

    /** The second standby follows an earlier copy of the store, so it branches off before the first one. */
    @Test
    void aStandbyThatWasPromotedAndLostHasATailForTheNextOne() throws Exception {
        try (var lost = new InProcessStandby(folder.resolve("b"), folder.resolve("store"))) {
            try (var first = ServerFixture.start(folder.resolve("a"), continuous("store"))) {
                new ServerCommands(first.address()).succeed("pub orders --body shared");
                awaitCopy(lost, first);
            }
            copyToEarlierStore("");
            try (var first = ServerFixture.start(folder.resolve("a"), continuous("store"))) {
                new ServerCommands(first.address()).succeed("pub orders --body between");
                awaitCopy(lost, first);
            }
            assertThat(lost.promote("")).isFalse();
            new ServerCommands(lost.server().address()).succeed("pub orders --body own");
        }
        copyToEarlierStore("fence-");
        try (var next = standby("c", "earlier")) {
            DocumentedCluster.patiently()
                    .untilAsserted(() -> assertThat(next.run("promote --force"))
                            .as(next.output())
                            .isZero());
            assertThat(bodies(next.server(), "orders")).containsExactly("shared");
            try (var returned = standby("b", "earlier")) {
                awaitCopy(returned, next.server());

                assertThat(returned.run("tail --append --timeout 30s --connect "
                                + next.server().address()))
                        .as(returned.output())
                        .isZero();
                assertThat(bodies(next.server(), "orders")).containsExactlyInAnyOrder("shared", "between", "own");
            }
        }
    }

    private void copyToEarlierStore(String prefix) throws IOException {
        Path earlier = Files.createDirectories(folder.resolve("earlier"));
        try (Stream<Path> files = Files.list(folder.resolve("store"))) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().startsWith(prefix)) {
                    Files.copy(file, earlier.resolve(file.getFileName()));
                }
            }
        }
    }
}
