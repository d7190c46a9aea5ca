package io.ternmq.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@link FlowScenarios} on a server, and the pages whose behaviour does not depend on the kind of queue. */
class ConsoleFlowTest extends FlowScenarios {
    private static final String LOSE_NEXT_RESPONSE = """
            ((real) => (window.fetch = async (url, options) => {
              const response = await real(url, options);
              if (options?.method !== 'POST') return response;
              window.fetch = real;
              throw new TypeError('Failed to fetch');
            }))(window.fetch.bind(window)), 0""";

    @Override
    Console.Setup setup() {
        return Console.Setup.SERVER;
    }

    @Test
    void delayedMessagesAreCountedFoundAndNamedInADeletion() {
        console.rest("POST", "topics/later/messages", "{\"key\": \"due-7\", \"delay\": \"1h\", \"body\": \"timer\"}");
        console.rest("POST", "topics/later/messages", "{\"body\":\"\",\"properties\": {\"DELAY\": \"18\"}}");

        page.go(console.page("timed?topic=later"));
        page.sees("2 messages scheduled");
        page.sees("A delay level cannot be changed");
        page.go(console.page("find?text=due-7"));
        page.sees("timer");
        page.go(console.page("topics/later"));
        page.click("Delete");
        page.fill("Type later to confirm", "later");
        mq.send(Message.to("later").body("unseen"));
        page.click("Delete 2 messages");

        page.sees("now has 3 messages");
        wasRejected(400);
    }

    @Test
    void aShorterRetentionNeedsAUnitShowsItsCountAndCreatesNoTopic() {
        console.rest("PUT", "topics/kept", "{\"partitions\": 1}");
        mq.send(List.of(Message.to("kept").body("a"), Message.to("kept").body("b")));
        await().atMost(WAIT)
                .until(() -> console.rest("GET", "topics/kept/plans/retention?time=1s", "")
                                .get("deleted")
                                .asInt()
                        == 2);

        page.go(console.page("settings?text=log.retention-time"));
        page.click("Edit");
        page.fill("Value", "1s");
        page.click("Save");
        assertThat(page.number("deletes up to about ([\\d,]+) of")).isGreaterThanOrEqualTo(2);
        page.click("Cancel");

        page.go(console.page("topics/kept"));
        page.click("Retention");
        page.choose("Keep messages", "For a time");
        page.fill("Retention time", "90");
        page.click("Save");
        page.sees("90 (expected: a number with its unit");
        page.fill("Retention time", "1s");
        page.click("Save");
        page.sees("This deletes 2 of 2 messages now");
        mq.admin().deleteTopic("kept");
        page.click("Save and delete");

        page.sees("Not found");
        assertThat(mq.admin().topic("kept")).isEmpty();
        page.leave();
    }

    @Test
    void aResetToAShorterRetentionShowsItsCount(@TempDir Path other) throws IOException {
        try (Console own = Console.start(setup(), other, "log.retention-time=1s")) {
            own.rest("PUT", "settings/log.retention-time", "{\"value\": \"1d\"}");
            own.rest("POST", "topics/old/messages", "{\"body\":\"\"}");
            await().atMost(WAIT)
                    .until(() -> own.rest("GET", "plans/retention?time=1s", "")
                                    .get("deleted")
                                    .asInt()
                            == 1);

            page.go(own.page("settings?text=log.retention-time"));
            page.click("Reset");
            page.sees("1d → 1s");
            page.click("Reset setting");

            page.sees("up to about 1 of 1 messages");
            page.leave();
        }
    }

    @Test
    void aSendAfterALostResponseAndADoubleClickStoreOneMessageEach() {
        console.rest(
                "PUT",
                "schedules/once",
                "{\"cron\": \"0 0 1 1 *\", \"form\": \"unix\", \"topic\": \"once\", \"body\": \"run\"}");
        mq.admin().putTopic("once", 4);
        page.go(console.page("topics/once"));
        page.click("Send message");
        page.fill("Body", "typed");
        page.eval(LOSE_NEXT_RESPONSE);
        page.click("Send");
        page.sees("may or may not have taken effect");
        page.click("Send");
        page.sees("Stored in partition");
        page.sees("typed");

        page.go(console.page("schedules?at=once"));
        page.click("Run now");
        page.sees("Sent to once");
        page.clickAgain("Run now");
        page.click("Pause");
        page.sees("Paused once");

        assertThat(mq.admin().topic("once").orElseThrow().messages()).isEqualTo(2);
    }

    @Test
    void aDelayLevelIsReportedAsADelay() {
        mq.admin().putTopic("levelled", 1);
        page.go(console.page("topics/levelled"));
        page.click("Send message");
        page.fill("Properties", "DELAY=18");
        page.click("Send");

        page.sees("Scheduled for delivery");
        assertThat(console.rest(
                                "POST",
                                "topics/levelled/messages",
                                "{\"body\":\"\",\"properties\": {\"DELAY\": \"18\"}}")
                        .get("partition")
                        .asInt())
                .isZero();
    }

    @Test
    void aPurgeCountsNoTransactionMarkers() {
        mq.admin().putTopic("marked", 1);
        Map<String, Object> settings =
                Map.of("bootstrap.servers", "127.0.0.1:" + console.kafkaPort(), "transactional.id", "marker");
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            for (int i = 0; i < 3; i++) {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>("marked", new byte[] {1}));
                producer.commitTransaction();
            }
        }
        await().atMost(WAIT)
                .until(() -> console.rest("GET", "topics/marked/partitions", "")
                                .findValue("endOffset")
                                .asInt()
                        >= 5);

        page.go(console.page("topics/marked"));
        page.click("Purge");
        page.fill("Type marked to confirm", "marked");
        page.click("Delete 3 messages");

        page.sees("Purged 3 messages");
    }

    @Test
    void theAuditLogHasASettingsOldValue() {
        console.rest("PUT", "settings/log.retention-time", "{\"value\": \"99d\"}");
        console.rest("DELETE", "settings/log.retention-time", "");

        page.go(console.page("changes?text=log.retention-time"));

        page.sees("value=99d previous=7d");
        page.sees("previous=99d");
    }

    @Test
    void aCronExpressionHasItsNextRunsBesideIt() {
        page.size(1280, 800);
        page.go(console.page("schedules"));
        page.click("Create schedule");
        page.fill("Cron expression", "30 2 * * *");
        page.sees("Next runs: ");

        assertThat(page.eval("""
                        document.querySelector('dialog [role=status]').getBoundingClientRect().bottom
                          - document.querySelector('dialog [name=cron]').getBoundingClientRect().bottom""").asInt()).isBetween(0, 120);
        page.size(1280, 900);
    }

    @Test
    void anImportShowsWhatItOverwrites() {
        console.rest("PUT", "alerts/rules/imported", "{\"watch\": \"lag-messages\", \"above\": 5}");
        page.go(console.page("settings"));
        page.click("Import");
        page.fill("Exported definitions", "{\"alertRules\": [{\"name\": \"imported\", \"above\": 9}]}");
        page.click("Show the changes");
        page.sees("above: 5 → 9");
        console.rest("PUT", "alerts/rules/imported", "{\"watch\": \"lag-messages\", \"above\": 7}");
        page.click("Import 1 change");
        page.sees("above: 7 → 9");
        page.click("Import 1 change");

        page.sees("Imported 1 change");
        page.go(console.page("changes?text=IMPORTED"));
        page.sees("above=9");
    }

    @Test
    void aChannelLosesItsSecretOnlyOnRequest() {
        console.rest("PUT", "alerts/channels/hook", """
                {"kind": "webhook", "url": "http://127.0.0.1:%d/a", "secret": "s", "enabled": false}""".formatted(console.port()));
        page.go(console.page("alerts?tab=channels"));
        page.click("Edit");
        page.fill("Webhook URL", "http://127.0.0.1:" + console.port() + "/b");
        page.click("Save");
        page.sees("Expected: the secret again");
        page.tick("Remove the secret");
        page.click("Save");

        page.sees("Saved hook");
        assertThat(console.rest("GET", "alerts/channels/hook", "")
                        .get("hasSecret")
                        .asBoolean())
                .isFalse();
        wasRejected(400);
    }

    @Test
    void aListShowsWhatItsVisibleFiltersSay() {
        console.rest("PUT", "topics/wide", "{\"partitions\": 300}");
        List.of("first", "second")
                .forEach(body ->
                        console.rest("POST", "topics/wide/messages?partition=0", "{\"body\": \"" + body + "\"}"));

        page.go(console.page("topics/wide?from=2020-01-01T00:00&offset=1"));
        page.sees("so this is partition 0");
        assertThat(bodies()).containsExactly("second", "first");

        page.choose("Search by", "SQL filter");
        page.fill("SQL filter", "no = = sense");
        page.seesNoMore("second");
        page.click("Export");
        page.click("Export");
        await().atMost(WAIT)
                .until(() ->
                        page.eval("!!document.querySelector('dialog .problem')").asBoolean());
        wasRejected(400);
    }

    @Test
    void typedTextSurvivesARefreshAndEnterOpensTheHighlightedSuggestion() {
        mq.admin().putTopic("pick-a", 1);
        mq.admin().putTopic("pick-b", 1);
        page.go(console.page("topics"));
        page.fill("Name contains", "pi");
        // A change of language renders the page before the URL has the text.
        page.eval("document.querySelector('.state button[lang]').click()");
        page.eval("document.querySelector('.state button[lang]').click()");
        page.type("ck-");
        await().atMost(WAIT).until(() -> page.eval("location.hash").asText().equals("#/topics?text=pick-"));

        page.eval("document.querySelector('[role=combobox]').focus()");
        page.type("pick-");
        page.sees("Message ID or key");
        page.press("ArrowDown");
        page.press("Enter");

        page.sees("Topics / pick-b");
    }

    @Test
    void aLongBinaryBodyIsCopiedWholeAndALongPropertyNameLeavesRoom() {
        byte[] body = new byte[70_000];
        body[0] = -1;
        console.rest("POST", "topics/blobs/messages", """
                {"encoding": "base64", "body": "%s", "properties": {"%s": "v"}}""".formatted(
                        Base64.getEncoder().encodeToString(body), "name".repeat(50)));
        page.go(console.page("topics/blobs"));
        page.clickInRow("");
        page.sees("The body is truncated.");
        page.eval("navigator.clipboard.writeText = async (text) => (window.copied = text), 0");
        page.click("Copy");

        page.sees("Copied");
        assertThat(page.eval("copied.split('\\n').length").asInt()).isEqualTo(body.length / 16);
        assertThat(page.eval("document.querySelector('.detail dd').offsetWidth").asInt())
                .isGreaterThan(150);
    }

    @Test
    void aGroupOffersAllItsTopicsAndShowsItsExactDelays() {
        console.rest("PUT", "groups/many", "{\"retryDelays\": [\"100s\", \"150s\"]}");
        for (int i = 0; i < 7; i++) {
            mq.admin().putTopic("many-" + i, 1);
            console.rest("POST", "groups/many/reset", "{\"topic\": \"many-" + i + "\", \"to\": \"earliest\"}");
        }
        page.go(console.page("groups/many"));
        page.sees("1 min 40 s, 2 min 30 s");
        page.choose("Topic", "many-6 · lag 0");
        page.sees("Lag on many-6");

        page.click("Edit");
        page.fill("Retry delays", "10,20s");
        page.click("Save");
        page.sees("10,20s (expected: a number with its unit");
    }

    @Test
    void aGroupsDelayedRetriesAreShownAndOnlyTheListedOnesAreSkipped() {
        console.rest("PUT", "groups/patient", "{\"retryDelays\": [\"45m\"]}");
        failOne("patient", "flaky");
        failOne("patient", "flaky");
        page.go(console.page("groups/patient"));
        page.click("2 delayed retries");
        page.click("Skip 2 listed retries");
        failOne("patient", "flaky");
        page.click("Delete 2 messages");

        page.sees("Deleted 2 messages");
        page.sees("1 message scheduled");
        page.go(console.page("changes?text=timer+cancel"));
        page.sees("%RETRY%patient");
    }

    @Test
    void aRetryThatWasWhollyRejectedHasFailed() {
        console.rest("PUT", "groups/orphans", "{\"retriesMax\": 0}");
        failOne("orphans", "gone");
        page.go(console.page("dead-letters?group=orphans"));
        page.sees("Retry all (1)");
        mq.admin().deleteTopic("gone");
        page.click("Retry all (1)");
        page.click("Retry 1 message");

        page.sees("failed retry dead letters of orphans");
        page.go(console.page("changes?text=orphans"));
        page.sees("resolved=0 rejected=1");
    }

    @Test
    void aReaderIsOfferedNoChange(@TempDir Path other) throws IOException {
        try (Console own = Console.start(setup(), other)) {
            own.rest("POST", "topics/mail/messages", "{\"body\":\"\",\"delay\": \"1h\", \"key\": \"reminder\"}");
            own.rest("PUT", "schedules/nightly", "{\"every\": \"24h\", \"topic\": \"mail\"}");
            own.rest("POST", "alerts/silences", "{\"lasting\": \"2h\", \"reason\": \"moving\"}");
            page.go(own.page("users"));
            page.click("Create administrator");
            page.fill("Name", "ada");
            page.fill("Password", "lovelace");
            page.fill("Repeat the password", "lovelance");
            page.click("Create");
            page.sees("The two passwords differ.");
            page.fill("Repeat the password", "lovelace");
            page.click("Create");
            page.signIn("ada", "lovelace");
            page.click("Create user");
            page.fill("Name", "rita");
            page.choose("Role", "reader: read-only access to everything");
            page.click("Add grant");
            page.fill("Resource name", "orders");
            page.click("Create");
            page.sees("Without a password or a secret key");
            page.fill("Password", "only looks");
            page.seesNoMore("Without a password or a secret key");
            page.click("Create");
            page.sees("Created rita");
            page.seesNoMore("Add grant");
            page.sees("By its role: read-only access to everything. Grants do not limit this.");
            page.click("Sign out");
            page.signIn("rita", "only looks");
            page.sees("Sign out");

            for (String place : List.of(
                    "timed reminder",
                    "schedules?at=nightly Next runs",
                    "alerts?tab=rules Threshold",
                    "alerts?tab=channels No notification",
                    "alerts?tab=silences moving",
                    "settings log.retention-time",
                    "topics/mail Live")) {
                page.go(own.page(place.split(" ", 2)[0]));
                page.sees(place.split(" ", 2)[1]);
                assertThat(page.eval(
                                "[...document.querySelectorAll('main button:not(.body)')].map((one) => one.innerText)"))
                        .as(place)
                        .allMatch(label -> label.asText().matches("Live|Export.*"));
            }
            page.leave();
        }
    }

    private void failOne(String group, String topic) {
        mq.send(Message.to(topic).body("x"));
        String lease = console.rest("POST", "groups/" + group + "/take?topic=" + topic + "&wait=30s", "")
                .at("/items/0/lease")
                .asText();
        console.rest("POST", "leases/" + lease + "/give-back", "");
    }
}
