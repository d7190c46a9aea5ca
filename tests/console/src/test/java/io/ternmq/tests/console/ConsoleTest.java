package io.ternmq.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scenarios on a server, and those that need Kafka's port or a cluster of their own. */
@Tag("soak")
class ConsoleTest extends ConsoleScenarios {
    private static final String CUT_OFF_TABLES = """
            [...document.querySelectorAll('.scroll')].filter((table) => table.scrollWidth > table.clientWidth + 1)
              .map((table) => table.getAttribute('aria-label'))""";

    @Override
    Console.Setup setup() {
        return Console.Setup.SERVER;
    }

    @Test
    void aKafkaGroupShowsItsStateAndOwnersAndNoRetrySettings() throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + console.kafkaPort(),
                "group.id",
                "weighing",
                "client.id",
                "scale-7",
                "auto.offset.reset",
                "earliest");
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
                var consumer =
                        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            producer.send(new ProducerRecord<>("weights", new byte[1])).get();
            consumer.subscribe(List.of("weights"));
            assertThat(consumer.poll(Duration.ofSeconds(WAIT_S_MAX))).hasSize(1);
            consumer.commitSync();

            page.go(console.page("groups/weighing"));
            page.sees("Stable");
            page.sees("scale-7");
            await().atMost(Duration.ofSeconds(WAIT_S_MAX))
                    .until(() -> page.eval("document.querySelector('td[data-title=Owner]')?.innerText")
                            .asText()
                            .startsWith("scale-7\n"));
            page.sees("Pause for…");
            assertThat(page.text()).contains("classic", "range").doesNotContain("Maximum retries", "Retry delays");

            page.go(console.page("clients"));
            await().atMost(Duration.ofSeconds(WAIT_S_MAX))
                    .until(() -> page.eval(
                                    "[...document.querySelectorAll('tr')].some(row => /producer.*scale-7/.test(row.textContent))")
                            .asBoolean());
        }
    }

    @Test
    void anAdministratorSetsQuotasAndSeesTheirUse(@TempDir Path other) throws Exception {
        try (Console own = Console.start(setup(), other)) {
            page.go(own.page("users"));
            page.click("Create administrator");
            page.fill("Name", "ada");
            page.fill("Password", "lovelace");
            page.fill("Repeat the password", "lovelace");
            page.click("Create");
            page.signIn("ada", "lovelace");
            page.sees("Default quota");

            page.click("Set quota");
            page.sees("Quota of ada");
            page.fill("Stored bytes", "lots");
            page.click("Save");
            page.sees("Stored bytes: lots (expected: a whole number");
            page.fill("Stored bytes", "2 GiB");
            page.fill("Partitions", "40");
            page.click("Save");

            page.sees("0 / 40");
            page.sees("0 B / 2.1 GB");
            page.click("Set quota");
            page.sees("Quota of ada");
            assertThat(page.eval("[...document.querySelectorAll('dialog input')].map((input) => input.value).join()")
                            .asText())
                    .isEqualTo(",,,40,2GiB");
            page.leave();
        }
    }

    @Test
    void aTopicNamesTheTransactionThatHoldsItBackAndAnOperatorAbortsIt() throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + console.kafkaPort(),
                "transactional.id",
                "wallet/1",
                "transaction.timeout.ms",
                "3600000");
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("wallet", 0, null, new byte[] {1}))
                    .get();
            page.go(console.page("transactions"));
            page.sees("wallet/1");
            page.click("wallet-0");
            page.sees("Open transactions hold back this topic");
            page.sees("their lag can be 0");

            page.click("Abort");
            page.sees("Abort the transaction of wallet/1?");
            page.click("Abort transaction");

            page.seesNoMore("Open transactions hold back this topic");
        }
    }

    @Test
    void aKafkaRecordShowsItsBinaryKeyAndHeaders() throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", "127.0.0.1:" + console.kafkaPort());
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            var record = new ProducerRecord<byte[], byte[]>("tombstones", new byte[] {0, -1}, null);
            record.headers().add("attempt", new byte[] {0, 7}).add("attempt", new byte[] {'o', 'k'});
            producer.send(record).get();
            var counted = new ProducerRecord<byte[], byte[]>("counters", "counted".getBytes(StandardCharsets.UTF_8));
            counted.headers().add("attempt", new byte[] {3, 7});
            producer.send(counted).get();
        }
        page.go(console.page("topics/counters"));
        page.clickInRow("counted");
        page.sees("0x0307");

        page.go(console.page("topics/tombstones"));
        page.clickInRow("0x00ff");
        page.sees("0x0007");
        page.sees("The value is null.");

        page.click("Edit and resend");
        page.fill("Key", "0xf");
        page.click("Send");
        page.sees("Not hexadecimal bytes");
        page.fill("Key", "0xfe01");
        page.fill("Headers", "attempt=0xff08");
        page.click("Send");
        page.sees("Stored in partition");
        page.go(console.page("topics/tombstones?by=binary-key&q=fe01"));
        page.clickInRow("0xfe01");
        page.sees("0xff08");
        page.sees("The value is null.");
    }

    @Test
    void anUpgradeIsFinalizedAndAShardIsAdded(@TempDir Path other) throws IOException {
        try (Console own = Console.start(Console.Setup.CLUSTER, other, "feature.level=6")) {
            page.go(own.page("settings"));
            page.click("Finalize upgrade");
            page.sees("The feature level rises to 8");
            page.click("Finalize upgrade");
            page.sees("The upgrade is final");
            page.seesNoMore("Finalize upgrade");
            page.click("Add shard");
            page.sees("There will be 3 shards");
            page.click("Add shard");
            page.sees("The shard was added");
            page.leave();
        }
    }

    @Test
    void severalShardsAreLabelledAndFitIn1280Pixels(@TempDir Path other) throws Exception {
        try (Console sharded = Console.start(Console.Setup.CLUSTER, other);
                Shop own = new Shop(sharded)) {
            own.stopBilling();
            own.sell(40);
            page.go(sharded.page("topics"));
            page.click("Create topic");
            page.fill("Name", "fives");
            page.fill("Partitions", "5");
            page.click("Create");
            page.sees("The topic is empty");
            page.go(sharded.page("topics/fives?tab=partitions"));
            page.sees("shard-1");
            assertThat(page.eval("[...document.querySelectorAll('tbody a')].map((a) => a.textContent).join()")
                            .asText())
                    .isEqualTo("0,1,2,3,4");
            page.go(sharded.page("groups/billing"));
            page.sees("Skip one");
            page.sees("shard-1");
            assertThat(page.eval(CUT_OFF_TABLES)).isEmpty();
            page.leave();
        }
    }
}
