package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.AllocationStrategies;
import io.ternmq.Retry;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Names with dots and keys with spaces, in the commands on a server and on a database. */
class NamesInCommandsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void onAServer(@TempDir Path directory) {
        try (ServerFixture server = ServerFixture.start(directory)) {
            ServerCommands tern = play("tern://" + server.address());
            assertThat(shown(tern, "schedule put night.report --every 1h --topic order.report --body x --json"))
                    .contains("\"topic\":\"order.report\"");
            assertThat(shown(tern, "audit")).contains("order.created", "dlq retry");
        }
    }

    @Test
    void onADatabase() {
        play(DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("names"));
    }

    private static ServerCommands play(String address) {
        var tern = new ServerCommands(address);
        assertThat(shown(tern, "topic create order.created --queues 2")).contains("order.created");
        assertThat(shown(tern, "pub order.created --body first --key", "order 42"))
                .contains(" to order.created/");
        shown(tern, "pub order%2Ecreated --body second --key order --key 42");
        shown(tern, "pub order.created --body later --delay 1h");

        tern.succeed("list order.created --json --key", "order 42");
        assertThat(tern.bodies()).containsExactly("first");
        assertThat(tern.out())
                .contains("\"topic\":\"order.created\"", "\"keys\":\"order 42\",\"keyList\":[\"order 42\"]");
        shown(tern, "sub order.created --group shop.audit --from earliest --count 2 --wait 30s --json");
        assertThat(tern.bodies()).containsExactlyInAnyOrder("first", "second");
        assertThat(shown(tern, "topic list")).contains("order.created");
        assertThat(shown(tern, "topic describe order.created")).contains("order.created");
        assertThat(shown(tern, "timer list order.created")).contains("order.created");
        assertThat(shown(tern, "group describe shop.audit")).contains("shop.audit", "order.created");
        shown(tern, "group reset shop.audit --topic order.created --to earliest");
        assertThat(shown(tern, "group list --json")).contains("{\"group\":\"shop.audit\",\"members\":0,\"lag\":2");
        tern.fail("list order.creatd");
        assertThat(tern.err()).contains("topic 'order.creatd' does not exist; did you mean 'order.created'?");

        retriesKeepTheSpelling(tern, address);
        shown(tern, "topic delete order.created");
        return tern;
    }

    private static void retriesKeepTheSpelling(ServerCommands tern, String address) {
        List<String> seen = new CopyOnWriteArrayList<>();
        try (TernMQ mq = PatientClient.open(address)) {
            mq.consumer("shop.billing")
                    .allocate(AllocationStrategies.average())
                    .retry(Retry.every(Duration.ofMillis(10)).attempts(2))
                    .on(
                            "order%2Ecreated",
                            order -> {
                                if (order.text().equals("first")) {
                                    seen.add(order.topic() + order.keys());
                                    var _ = order.property("REDRIVEN_FROM").orElseThrow();
                                }
                            })
                    .start();
            await().atMost(TIMEOUT).until(() -> shown(tern, "dlq list").contains("shop.billing"));
            assertThat(shown(tern, "dlq show shop.billing")).contains("from=order.created");
            assertThat(shown(tern, "dlq retry shop.billing --all")).contains("1 dead letters of group shop.billing");
            await().atMost(TIMEOUT).until(() -> seen.size() == 3);
        }
        assertThat(seen).containsOnly("order%2Ecreated[order 42]");
    }

    private static String shown(ServerCommands tern, String commandLine, String... more) {
        tern.succeed(commandLine, more);
        assertThat(tern.out()).as(commandLine).doesNotContain("%2E");
        return tern.out();
    }
}
