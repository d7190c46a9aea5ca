package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** What the REST API promises on every kind of queue. */
final class HttpContract {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Any round trip through a tree changes it: the numbers, the spaces, the escape and the repeated member. */
    private static final String EXACT =
            "{\"a\": 12345678.90,\"b\":[1.123456789012345678, 1E400, -0],\"a\":\"\\u00e9\"}";

    /** Method, path, body, and the field that the 400 must name. */
    private static final List<List<String>> REJECTED = List.of(
            List.of("POST", "topics/known/messages?key=1&key=2", "{}", "key"),
            List.of("POST", "topics/known/messages?key=1", "{\"key\":\"2\"}", "key"),
            List.of("POST", "topics/known/messages?priority=-1", "{}", "priority"),
            List.of("POST", "topics/known/messages", "{\"priority\":-1}", "priority"),
            List.of("POST", "topics/known/messages?expire-after=0s", "{}", "expireAfter"),
            List.of(
                    "POST",
                    "topics/known/messages?expire-after=1s&expire-at=2030-01-01T00:00:00Z",
                    "{}",
                    "expireAfter"),
            List.of(
                    "POST",
                    "topics/known/messages",
                    "{\"body\":\"\",\"properties\":{\"__TERN_EXPIRES\":\"soon\"}}",
                    "__TERN_EXPIRES"),
            List.of("POST", "topics/known/messages?delay=soon", "{}", "delay"),
            List.of("POST", "topics/known/messages?delay=1h&deliver-at=2030-01-01T00:00:00Z", "{}", "delay"),
            List.of("POST", "topics/known/messages", "{\"properties\":{\"a\":null}}", "properties.a"),
            List.of("POST", "topics/known/messages/batch", "{\"messages\":[null]}", "messages.[0]"),
            List.of(
                    "POST",
                    "topics/known/messages/batch?by-key=false",
                    "{\"messages\":[{\"orderingKey\":\"a\"},{\"orderingKey\":\"b\"}]}",
                    "orderingKey"),
            List.of("POST", "topics/known/messages?delay=9999999999999999d", "{}", "delay"),
            List.of("POST", "topics/known/messages?delay=PT2562047788015215H", "{}", "delay"),
            List.of("POST", "topics/known/messages", "{\"deliverAt\":\"+999999999-01-01T00:00:00Z\"}", "deliverAt"),
            List.of("POST", "topics/known/messages?key=1&binary-key=AP8", "{}", "key"),
            List.of("POST", "topics/known/messages", "{\"binary\":{\"key\":\"?\"}}", "binary.key"),
            List.of("POST", "topics/known/messages", "{\"binary\":{\"headers\":[{}]}}", "binary.headers"),
            List.of("POST", "topics/known/messages", "{\"body\":\"a\",\"binary\":{\"nullBody\":true}}", "body"),
            List.of("GET", "topics/known/messages?binary-key=A", "", "binary-key"),
            List.of("GET", "topics/known/messages?binary-key=AP8&key=1", "", "key"),
            List.of("GET", "topics/known/messages/export?binary-key=AP8&key=1", "", "key"),
            List.of("POST", "topics/known/messages?key=caf%E9", "{\"body\":\"a\"}", "query"),
            List.of("POST", "topics/known/messages?delay=600", "{\"body\":\"a\"}", "delay"),
            List.of("POST", "topics/known/messages", "{\"body\":\"a\",\"expireAfter\":300}", "expireAfter"),
            List.of("POST", "groups/g/take?topic=known&lease=300", "", "lease"),
            List.of("PUT", "groups/g", "{\"retryDelays\":[10,60]}", "retryDelays"),
            List.of("PUT", "schedules/s", "{\"every\":\"60000\",\"topic\":\"known\"}", "every"),
            List.of("POST", "topics/known/messages", "{\"id\":\"42\"}", "body"),
            List.of("POST", "topics/known/messages", "{\"body\":null}", "body"),
            List.of("POST", "topics/known/messages/batch", "{\"messages\":[{\"key\":\"42\"}]}", "body"),
            List.of("POST", "groups/g/dead-letters/discard?text=", "", "text"),
            List.of("POST", "groups/g/dead-letters/discard?sql=%20", "", "sql"),
            List.of("POST", "groups/g/dead-letters/discard?plan=", "", "plan"),
            List.of("POST", "groups/g/take?topic=known&tag=", "", "tag"),
            List.of("GET", "timed-messages/all?topic=", "", "topic"),
            List.of("PUT", "topics/a%00b", "", "topic"),
            List.of("POST", "groups/g/take", "", "topic"),
            List.of("POST", "groups/g/take?topic=known&tag=a&sql=a%3D1", "", "tag"),
            List.of("POST", "groups/g/take?topic=known", "{\"count\":5}", "body"),
            List.of("GET", "topics/known/messages?key=1&offset=x", "", "offset"),
            List.of("GET", "events?tag=paid", "", "tag"),
            List.of("GET", "history?of=a&topic=b", "", "of"),
            List.of("POST", "definitions", "{\"version\":1,\"topics\":[{\"partitions\":4}]}", "name"),
            List.of("POST", "definitions", "{\"groups\":[{}]}", "name"),
            List.of("POST", "definitions", "{\"groups\":[],\"groups\":[]}", "groups"),
            List.of("POST", "definitions", "{\"schedules\":[null]}", "schedules.[0]"),
            List.of("PUT", "schedules/s", "{\"cron\":\"0 8 * * *\",\"start\":\"2030-06-01T00:00:00Z\"}", "start"),
            List.of("PUT", "schedules/s", "{\"every\":\"1d\",\"timeZone\":\"Europe/Berlin\"}", "timeZone"),
            List.of("PUT", "schedules/s", "{\"every\":\"1d\",\"name\":\"other\"}", "name"),
            List.of(
                    "PUT",
                    "users/u",
                    "{\"grants\":[{\"kind\":\"topic\",\"pattern\":\"a/#\",\"rights\":[\"send\"]}]}",
                    "topic"),
            List.of("PUT", "groups/g", "{\"retryDelays\":[null]}", "retryDelays.[0]"));

    private final HttpApi api;
    private final int shards;

    HttpContract(HttpApi api, int shards) {
        this.api = api;
        this.shards = shards;
    }

    Stream<DynamicTest> tests() throws Exception {
        topic("known", 1);
        return Stream.concat(
                Stream.of(
                        dynamicTest("JSON is sent and read byte for byte", this::sendsKeepJson),
                        dynamicTest("JSON in edits and schedules is kept byte for byte", this::editsKeepJson),
                        dynamicTest("events keep JSON, and their framing", this::eventsKeepJson),
                        dynamicTest("the query of a JSON send is honoured", this::queryOfJsonSend),
                        dynamicTest("the priority selects the partition of a priority topic", this::priorities),
                        dynamicTest("a batch by key routes each message as if it were sent alone", this::batchByKey),
                        dynamicTest("a key combines with other filters, and is exported", this::keyWithFilters),
                        dynamicTest("an ordering key finds messages and dead letters", this::orderingKeys),
                        dynamicTest("a body in an encoding that is not decoded is rejected", this::encodings),
                        dynamicTest("binary fields are sent, found by key, and follow an edit", this::binaryFields),
                        dynamicTest("a binary key selects the partition", this::binaryKeyRouting),
                        dynamicTest("a flag without a value is honoured", this::bareFlag),
                        dynamicTest("the audit log cannot be deleted", this::auditLogIsKept),
                        dynamicTest("a keyed job is replaced, skipped and cancelled", this::keyedJobs),
                        dynamicTest("a retried delayed send is stored once", this::retriedDelayedSends),
                        dynamicTest(
                                "an ordered group gets one key's messages in order",
                                () -> inOrder("steps", "{\"ordered\":true}")),
                        dynamicTest("a paused group's worker waits", this::pause),
                        dynamicTest("an action keeps to its plan", this::plans),
                        dynamicTest("definitions are previewed and applied once", this::appliedDefinitions),
                        dynamicTest("any group gets one key's messages in order", () -> inOrder("keyed-steps", "{}")),
                        dynamicTest("a lease outlasts an extension, and ends by expiry or a nack", this::leases),
                        dynamicTest("one request takes a thousand messages, and one settles them", this::bulk),
                        dynamicTest("a group's own retry delays apply", this::groupDelays),
                        dynamicTest("a failed message waits for its group's delay, or the worker's", this::retryDelays),
                        dynamicTest("dead letters are counted, listed and resolved by one filter", this::triage),
                        dynamicTest("a duplicate's receipt says so", this::duplicates),
                        dynamicTest("sends to topics in turn fill all partitions", this::allPartitions),
                        dynamicTest("a consumer is a member of its group", this::consumersAreMembers),
                        dynamicTest("escapes in a path are decoded once, and a plus stays a plus", this::escapedPaths),
                        dynamicTest("a body that is no JSON does not fail a JSON read", this::mixedBodies),
                        dynamicTest("HEAD is like GET without a body", this::head),
                        dynamicTest("a wrong method gets 405 and Allow", this::wrongMethod)),
                REJECTED.stream()
                        .map(row -> dynamicTest("rejects " + row, () -> {
                            HttpResponse<String> response = api.send(row.get(0), row.get(1), row.get(2));
                            assertThat(response.statusCode())
                                    .as(response.body())
                                    .isEqualTo(400);
                            assertThat(response.body()).contains("\"field\":\"" + row.get(3) + "\"");
                        })));
    }

    private void keyedJobs() throws Exception {
        List<String> results = new ArrayList<>();
        for (String request : List.of(
                "/cancel?",
                "?delay=1h&request-id=1&",
                "?delay=1h&expire-after=1h&",
                "?delay=1h&unless-pending&",
                "/cancel?",
                "?delay=1h&request-id=1&",
                "/cancel?",
                "?delay=1h&at-most=1ms&")) {
            String body = request.startsWith("/") ? "" : "{\"body\":\"m" + results.size() + "\"}";
            results.add(api.json("POST", "topics/keyed/keyed-jobs" + request + "job=doc/42", body)
                    .get("result")
                    .asText());
        }
        assertThat(results)
                .containsExactly(
                        "not-pending", "added", "replaced", "skipped", "cancelled", "added", "not-pending", "added");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                api.get("topics/keyed/messages?key=doc/42").findValuesAsText("body"))
                        .containsExactly("m7"));
        Map<String, String> errors = Map.of(
                "job=a",
                "delay: none",
                "delay=1h",
                "job",
                "job=%02&delay=1h",
                "job key",
                "job=a&delay=1h&at-most=0s",
                "at-most");
        for (var error : errors.entrySet()) {
            HttpResponse<String> response =
                    api.send("POST", "topics/keyed/keyed-jobs?" + error.getKey(), "{\"body\":\"\"}");
            assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
            assertThat(response.body()).contains(error.getValue());
        }
    }

    private void retriedDelayedSends() throws Exception {
        topic("reminders", 2);
        String path = "topics/reminders/messages?request-id=a+1";
        JsonNode first = api.json("POST", path + "&delay=1h", "{\"body\":\"\"}");

        assertThat(api.json("POST", path + "&delay=1h", "{\"body\":\"\"}")).isEqualTo(first);
        assertThat(api.get("timed-messages?topic=reminders").findValuesAsText("id"))
                .containsExactly(first.get("id").asText());
        assertThat(api.send("POST", path, "{\"body\":\"\"}").body()).contains("request-id", "no delay");
    }

    private void sendsKeepJson() throws Exception {
        topic("exact", 1);
        String id = api.json("POST", "topics/exact/messages?key=k", "{\"body\": " + EXACT + " }")
                .get("id")
                .asText();
        api.text("POST", "topics/exact/messages/batch", "{\"messages\":[{\"body\":" + EXACT + "}]}");
        api.text("POST", "/pub", "{\"topic\":\"exact\",\"body\":" + EXACT + "}");
        assertThat(api.get("topics/exact/messages").findValuesAsText("body")).containsExactly(EXACT, EXACT, EXACT);
        for (String path : List.of("?", "?key=k&", "/" + id + "?")) {
            assertThat(api.text("GET", "topics/exact/messages" + path + "encoding=json", ""))
                    .contains("\"body\":" + EXACT);
        }
        assertThat(api.text("POST", "groups/exact/take?topic=exact&wait=30s&encoding=json", ""))
                .contains("\"body\":" + EXACT);
        assertThat(api.get("topics/exact/messages/export?max=1").get("body").asText())
                .isEqualTo(EXACT);
    }

    private void editsKeepJson() throws Exception {
        topic("failing", 1);
        topic("edited", 1);
        api.text("PUT", "groups/failing", "{\"retriesMax\":0}");
        String id = api.json("POST", "topics/failing/messages", "{\"body\":" + EXACT + "}")
                .get("id")
                .asText();
        api.text("POST", "leases/" + take("failing").get(0).get("lease").asText() + "/give-back", "");
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(api.send("GET", "groups/failing/dead-letters?encoding=json", "")
                                .body())
                        .contains("\"body\":" + EXACT));
        String dead =
                api.get("groups/failing/dead-letters").findValue("offsetId").asText();
        String edit = "{\"topic\":\"edited\",\"body\":" + EXACT + "}";
        api.text(
                "POST",
                "groups/failing/dead-letters/" + URLEncoder.encode(dead, StandardCharsets.UTF_8) + "/redrive",
                edit);
        api.text("POST", "topics/failing/messages/" + id + "/resend", edit);
        String schedule = "\"topic\":\"edited\",\"every\":\"24h\",\"paused\":true,\"body\":" + EXACT + "}";
        api.text("PUT", "schedules/exact", "{" + schedule);
        api.text("POST", "definitions", "{\"schedules\":[{\"name\":\"imported\"," + schedule + "]}");
        for (String name : List.of("exact", "imported")) {
            api.text("POST", "schedules/" + name + "/run", "");
        }
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(api.get("topics/edited/messages").findValuesAsText("body"))
                                .containsExactly(EXACT, EXACT, EXACT, EXACT));
        assertThat(api.get("definitions").get("schedules").findValuesAsText("body"))
                .contains(EXACT);
    }

    private void eventsKeepJson() throws Exception {
        topic("streamed", 1);
        var request = api.request("GET", "events?tail=streamed&key=k&encoding=json", "")
                .build();
        try (Stream<String> lines =
                api.client().send(request, BodyHandlers.ofLines()).body()) {
            var events = lines.iterator();
            StringBuilder seen = new StringBuilder();
            while (seen.indexOf("\"body\":" + EXACT) < 0 || seen.indexOf("\"body\":\"[1.10,\\r\\n2]\"") < 0) {
                String line = events.next();
                assertThat(line).matches("|event: (stats|messages)|data: .*").doesNotContain("other key");
                assertThat(seen.append(line)).hasSizeLessThan(100_000);
                if (line.equals("event: stats")) { // the stream may not have found its start before
                    for (String body : List.of(EXACT, "[1.10,\r\n2]")) {
                        api.text("POST", "topics/streamed/messages?key=k", "{\"body\":" + body + "}");
                    }
                    api.text("POST", "topics/streamed/messages?key=x", "{\"body\":\"other key\"}");
                }
            }
        }
    }

    private void queryOfJsonSend() throws Exception {
        topic("later", 1);
        api.text("POST", "topics/later/messages?delay=1h&key=42&tag=paid&id=mine", "{\"body\":\"x\",\"tag\":\"paid\"}");
        assertThat(api.get("topics/later/messages").get("items")).isEmpty();
        assertThat(api.get("timed-messages?topic=later").findValue("message").toString())
                .contains("\"key\":\"42\"", "\"tag\":\"paid\"", "\"id\":\"mine\"");
    }

    private void batchByKey() throws Exception {
        topic("split", 5);
        String path = "topics/split/messages";
        List<String> messages = IntStream.range(0, 140)
                .mapToObj(i -> "{\"body\":\"\",\"%s\":\"k%d\"}".formatted(i % 2 == 0 ? "key" : "orderingKey", i % 70))
                .toList();
        JsonNode receipts = api.json("POST", path + "/batch", "{\"messages\":" + messages + "}")
                .get("items");
        for (int i = 0; i < 70; i += 7) {
            JsonNode alone = api.json("POST", path, messages.get(i));
            assertThat(receipts.get(i).path("broker")).isEqualTo(alone.path("broker"));
            assertThat(receipts.get(i).get("partition")).isEqualTo(alone.get("partition"));
            assertThat(receipts.get(i + 70).get("offset").asLong())
                    .isEqualTo(receipts.get(i).get("offset").asLong() + 1);
        }

        assertThat(Set.copyOf(api.json(
                                "POST",
                                path + "/batch?by-key=false",
                                "{\"messages\":[{\"body\":\"\",\"key\":\"k0\"},{\"body\":\"\",\"key\":\"k1\"},{\"body\":\"\",\"key\":\"k2\"}]}")
                        .findValuesAsText("partition")))
                .hasSize(1);

        String delayedPair = "{\"body\":\"\",\"key\":\"b\",\"delay\":\"1h\"},{\"body\":\"\",\"key\":\"b\"}]}";
        assertThat(api.send("POST", path + "/batch?by-key", "{\"messages\":[" + delayedPair)
                        .statusCode())
                .isEqualTo(400);
        assertThat(api.send("POST", path + "/batch?by-key", "{\"messages\":[{\"body\":\"\"}," + delayedPair)
                        .body())
                .contains("unknown-outcome", "1 of 3 messages");
    }

    private void priorities() throws Exception {
        api.text("PUT", "topics/urgent", "{\"partitions\":4,\"type\":\"priority\"}");
        String path = "topics/urgent/messages";
        assertThat(List.of(
                        api.json("POST", path, "{\"body\":\"\"}"),
                        api.json("POST", path + "?priority=1", "{\"body\":\"\"}"),
                        api.json("POST", path, "{\"body\":\"\",\"priority\":2}"),
                        api.json("POST", path + "/batch", "{\"messages\":[{\"body\":\"\",\"priority\":9}]}"),
                        api.json("POST", path + "?priority=2&partition=2", "{\"body\":\"\"}"),
                        api.json("POST", path + "?ordering-key=k&partition=1", "{\"body\":\"\"}")))
                .extracting(receipt -> receipt.findValue("partition").asInt())
                .containsExactly(0, 1, 2, 3, 2, 1);
        HttpResponse<String> overridden = api.send("POST", path + "?partition=3", "{\"body\":\"\"}");
        assertThat(overridden.statusCode()).isEqualTo(400);
        assertThat(overridden.body()).contains("partition: 3 (expected: none or 0");
    }

    private void keyWithFilters() throws Exception {
        topic("keyed", 2);
        for (String query : List.of("key=a%20b&tag=x", "key=a&tag=y", "key=ab&tag=x", "key=a&tag=x")) {
            api.text("POST", "topics/keyed/messages?" + query, "{\"body\":\"a\"}");
        }
        assertThat(api.get("topics/keyed/messages?key=a").get("items")).hasSize(3);
        assertThat(api.get("topics/keyed/messages?key=a&tag=x").findValuesAsText("key"))
                .containsExactlyInAnyOrder("a b", "a");
        assertThat(api.get("topics/keyed/messages?key=a&order=oldest&limit=1").has("next"))
                .isTrue();
        assertThat(api.text("GET", "topics/keyed/messages/export?key=a", "").lines())
                .hasSize(3);
    }

    private void orderingKeys() throws Exception {
        topic("scans", 1);
        for (String key : List.of("P'1", "P2")) {
            api.text("POST", "topics/scans/messages?tag=scan&ordering-key=" + key, "{\"body\":\"" + key + "\"}");
            String lease = api.json("POST", "groups/history/take?topic=scans&wait=30s", "")
                    .at("/items/0/lease")
                    .asText();
            api.text("POST", "leases/" + lease + "/dead-letter", "");
        }
        assertThat(api.get("topics/scans/messages?ordering-key=P'1").findValuesAsText("body"))
                .containsExactly("P'1");
        assertThat(api.get("topics/scans/messages?ordering-key=P2&sql=TAGS='scan'%20OR%20TAGS='other'")
                        .findValuesAsText("body"))
                .containsExactly("P2");
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(api.get("groups/history/dead-letters?ordering-key=P2")
                                .findValuesAsText("body"))
                        .containsExactly("P2"));
    }

    private void encodings() throws Exception {
        topic("encoded", 1);
        List<List<String>> headers = List.of(
                List.of("Content-Encoding", "gzip"),
                List.of("Content-Type", "multipart/form-data; boundary=x"),
                List.of("Content-Type", "application/json; charset=GBK"));
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (List<String> header : headers) {
                HttpRequest request = api.request("POST", "topics/encoded/messages", "{\"body\":\"\u00e9\"}")
                        .setHeader(header.get(0), header.get(1))
                        .build();
                assertThat(client.send(request, HttpResponse.BodyHandlers.ofString())
                                .statusCode())
                        .as("%s", header)
                        .isEqualTo(415);
            }
        }
        assertThat(api.get("topics/encoded/messages").get("items")).isEmpty();
    }

    private void binaryKeyRouting() throws Exception {
        topic("binary-routed", 4);
        String send = "topics/binary-routed/messages?binary-key=AP8";
        for (int offset = 0; offset < 3; offset++) {
            assertThat(api.text("POST", send, "{\"body\":\"\"}")).contains("\"offset\":" + offset);
        }
    }

    private void binaryFields() throws Exception {
        topic("binary", 4);
        String binary = """
                "binary":{"key":"AP/+","nullBody":true,"headers":[{"name":"a","encoding":"base64","value":"/w=="},\
                {"name":"b","encoding":"text"},{"name":"a","encoding":"text","value":"1"}]}""";
        api.text("POST", "topics/binary/messages", "{\"body\":\"\",\"id\":\"first\"," + binary + "}");
        String search = "topics/binary/messages?binary-key=AP_-";
        assertThat(api.text("GET", search, "")).contains(binary);
        assertThat(api.text("GET", search + "&order=oldest", "")).contains(binary);

        api.text("POST", "topics/binary/messages/first/resend", "{\"body\":\"x\",\"properties\":{\"a\":\"2\"}}");
        assertThat(api.text("GET", search, "")).contains("""
                "nullBody":false,"headers":[{"name":"b","encoding":"text"},\
                {"name":"a","encoding":"text","value":"2"}]""");
    }

    private void bareFlag() throws Exception {
        assertThat(api.get("topics?all&sort=messages&limit=1000").findValuesAsText("name"))
                .contains(has("cluster") ? "SCHEDULE_TOPIC_XXXX" : "TERN_AUDIT");
    }

    private void auditLogIsKept() throws Exception {
        topic("audited", 1);

        HttpResponse<String> response = api.send("DELETE", "topics/TERN_AUDIT", "");

        assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
        assertThat(response.body()).contains("TERN_AUDIT (expected: one that is not the audit log)");
        assertThat(api.text("GET", "audit?text=audited", "")).contains("audited");
    }

    private void inOrder(String name, String settings) throws Exception {
        topic(name, 4);
        api.text("PUT", "groups/" + name, settings);
        for (int i = 0; i < 3; i++) {
            api.text("POST", "topics/" + name + "/messages?ordering-key=one", "{\"body\":" + i + "}");
        }
        JsonNode first = take(name).get(0);
        assertThat(api.json("POST", "groups/" + name + "/take?topic=" + name, "")
                        .get("items"))
                .isEmpty();
        api.text("POST", "leases/" + first.get("lease").asText() + "/give-back?delay=200ms", "");
        List<String> bodies = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            JsonNode taken = take(name).get(0);
            bodies.add(taken.at("/message/body").asText());
            api.text("POST", "leases/" + taken.get("lease").asText() + "/acknowledge", "{}");
        }
        assertThat(bodies).containsExactly("0", "1", "2");
    }

    private void pause() throws Exception {
        topic("paused", 1);
        api.text("PUT", "groups/paused", "{}");
        assertThat(api.json("POST", "groups/paused/pause", "{\"duration\":\"1h\"}")
                        .get("consumeEnabled")
                        .asBoolean())
                .isFalse();
        api.text("POST", "topics/paused/messages", "{\"body\":\"\"}");
        assertThat(api.json("POST", "groups/paused/take?topic=paused&wait=200ms", "")
                        .get("items"))
                .isEmpty();

        api.text("POST", "groups/paused/resume", "");

        assertThat(take("paused")).hasSize(1);
    }

    private void plans() throws Exception {
        topic("planned", 1);
        api.text("PUT", "groups/planned", "{}");
        JsonNode sent = api.json("POST", "topics/planned/messages", "{\"body\":\"\"}");
        JsonNode range = api.get("topics/planned/plans/purge").at("/partitions/0");
        String number = range.get("partitionNumber").asText();
        String bound = "[{\"partitionNumber\":" + number + ",\"offset\":" + range.get("endOffset") + "}]";
        api.text(
                "GET",
                "groups/planned/plans/skip?topic=planned&partition-number=" + number + "&offset=" + sent.get("offset"),
                "");
        api.text("POST", "topics/planned/messages", "{\"body\":\"\"}");

        JsonNode reset = api.json("POST", "groups/planned/reset", "{\"topic\":\"planned\",\"offsets\":" + bound + "}");
        assertThat(reset.get("skipped").asInt()).isOne();
        assertThat(reset.at("/partitions/0/undo").asInt(-1)).isZero();
        assertThat(api.get("groups/planned/plans/delete").get("unconsumed").asInt())
                .isOne();
        assertThat(api.get("topics/planned/plans/retention?time=1h")
                        .get("deleted")
                        .asInt(-1))
                .isZero();
        assertThat(api.text("POST", "topics/planned/purge", "{\"before\":" + bound + "}"))
                .contains("\"purged\":1");
        assertThat(api.get("topics/planned/plans/delete").get("messages").asInt())
                .isOne();
        assertThat(api.send("DELETE", "topics/planned?messages-max=0", "").statusCode())
                .isEqualTo(400);
        assertThat(api.send("DELETE", "topics/planned?messages-max=1", "").statusCode())
                .isEqualTo(200);
    }

    private void appliedDefinitions() throws Exception {
        String document = "{\"groups\":[{\"name\":\"applied\",\"retriesMax\":2}]}";
        for (String path : List.of("definitions/apply?preview", "definitions/apply")) {
            assertThat(api.json("POST", path, document).at("/changes/0/action").asText())
                    .isEqualTo("create");
        }
        assertThat(api.json("POST", "definitions/apply", document).get("changes"))
                .isEmpty();
        String owned = "{\"owner\":\"web\",\"topics\":%s}";
        api.text("POST", "definitions/apply", owned.formatted("[{\"name\":\"owned\"}]"));
        api.text("POST", "topics/owned/messages", "{\"body\":\"\"}");
        String none = owned.formatted("null");
        await().atMost(PATIENCE)
                .until(() -> api.json("POST", "definitions/apply?prune&preview", none)
                                .get("messages")
                                .asInt()
                        == 1);
        assertThat(api.send("POST", "definitions/apply?prune", none).body()).contains("delete 1 messages");
        assertThat(api.json("POST", "definitions/apply?prune&messages-max=1", none)
                        .findValuesAsText("name"))
                .containsExactly("owned");
        String reference = "{\"users\":[{\"name\":\"shop\",\"password\":\"${env:PASSWORD}\"}]}";
        assertThat(api.send("POST", "definitions/apply", reference).body()).contains("a reference");
    }

    private String lease(String name) throws Exception {
        return "leases/" + take(name).at("/0/lease").asText();
    }

    private void retryDelays() throws Exception {
        topic("failed", 1);
        api.text("PUT", "groups/failed", "{\"retriesMax\":1}");
        api.text("POST", "topics/failed/messages?key=waits", "{\"body\":\"\"}");
        api.text("POST", lease("failed") + "/give-back", ""); // for ten seconds
        api.text("POST", "topics/failed/messages?key=returns", "{\"body\":\"\"}");
        JsonNode next = take("failed");
        assertThat(next.findValuesAsText("key")).containsExactly("returns");
        api.text("POST", "leases/" + next.at("/0/lease").asText() + "/give-back?delay=0s&reason=first", "");

        api.text("POST", lease("failed") + "/give-back?delay=1h&reason=no%0Astock", "");

        JsonNode dead = deadLetters("failed", 1).get(0);
        assertThat(dead.at("/message/key").asText()).isEqualTo("returns");
        assertThat(dead.get("reason").asText()).endsWith(": no stock");
    }

    private JsonNode deadLetters(String group, int count) {
        return await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(
                        () -> api.get("dead-letters/messages?left&group=" + group)
                                .get("items"),
                        items -> items.size() == count);
    }

    private void triage() throws Exception {
        topic("triaged", 1);
        topic("mended", 1);
        String letters = "groups/triaged/dead-letters";
        for (String reason : List.of("spam", "timeout", "spam", "")) {
            api.text("POST", "topics/triaged/messages", "{\"body\":\"" + reason + "\"}");
            api.text("POST", lease("triaged") + "/dead-letter?reason=" + reason, "");
        }
        deadLetters("triaged", 4);
        JsonNode plan = api.get("dead-letters/plan?group=triaged&topic=triaged");
        assertThat(plan.get("causes").findValuesAsText("error")).containsExactly("spam", "", "timeout");
        assertThat(api.get("dead-letters/plan?group=triaged&error=")
                        .get("count")
                        .asInt())
                .isOne();
        assertThat(api.text("GET", "dead-letters/export?group=triaged&error=spam", "")
                        .lines())
                .hasSize(2);
        String bounds = "plan=" + plan.get("plan").asText();
        api.text("POST", "topics/triaged/messages", "{\"body\":\"late\"}");
        api.text("POST", lease("triaged") + "/dead-letter?reason=spam", "");
        deadLetters("triaged", 5);

        assertThat(api.send("POST", letters + "/redrive", "{\"topic\":\"nowhere\"}")
                        .statusCode())
                .isEqualTo(404);
        assertThat(api.send("POST", letters + "/discard?error=spam", "{\"ids\":[\"a\"]}")
                        .statusCode())
                .isEqualTo(400);
        assertThat(api.json("POST", letters + "/discard?error=spam&" + bounds, "")
                        .get("total")
                        .asInt())
                .isEqualTo(2);
        api.text("POST", letters + "/redrive?error=timeout", "{\"topic\":\"mended\"}");

        assertThat(deadLetters("triaged", 2).findValuesAsText("body")).containsExactlyInAnyOrder("", "late");
        assertThat(take("mended").findValuesAsText("body")).containsExactly("timeout");
        assertThat(api.json("DELETE", letters + "?" + bounds, "").toString()).contains("\"count\":4,\"left\":1");
        assertThat(api.get(letters).findValuesAsText("body")).containsExactly("late");
    }

    private void duplicates() throws Exception {
        api.text("PUT", "topics/once", "{\"partitions\":1,\"attributes\":{\"deduplication.window\":\"1h\"}}");
        for (String query : List.of("id=a", "id=b&delay=1h")) {
            assertThat(api.json("POST", "topics/once/messages?" + query, "{\"body\":\"\"}")
                            .has("duplicate"))
                    .isFalse();
            assertThat(api.json("POST", "topics/once/messages?" + query, "{\"body\":\"\"}")
                            .path("duplicate")
                            .asBoolean())
                    .isTrue();
        }
    }

    private void leases() throws Exception {
        topic("leased", 1);
        assertThat(api.send("POST", "groups/leased/take?topic=absent", "").statusCode())
                .isEqualTo(404);
        api.text("POST", "topics/leased/messages", "{\"body\":\"\"}");
        String first = "leases/" + take("leased").at("/0/lease").asText();
        api.text("POST", first + "/extend?lease=1h", "");
        api.text("POST", first + "/extend?lease=2h", "");
        String extended = "leases/"
                + api.json("POST", first + "/extend?lease=100ms", "")
                        .get("lease")
                        .asText();

        JsonNode second = take("leased").get(0);
        assertThat(second.get("attempt").asInt()).isEqualTo(2);
        api.text("POST", "leases/" + second.get("lease").asText() + "/extend?lease=1h", "");
        assertThat(api.send("POST", extended + "/acknowledge", "").statusCode()).isEqualTo(409);
        assertThat(api.send("POST", first + "/extend?lease=1h", "").statusCode())
                .isEqualTo(409);
        api.text("POST", "leases/" + second.get("lease").asText() + "/give-back?delay=0s", "");

        JsonNode third = take("leased").get(0);
        assertThat(third.get("attempt").asInt()).isEqualTo(3);
        assertThat(api.send("POST", "leases/" + second.get("lease").asText() + "/acknowledge", "")
                        .statusCode())
                .isEqualTo(409);
        api.text("POST", "leases/" + third.get("lease").asText() + "/acknowledge", "");
        assertThat(api.send("POST", "leases/nonsense/acknowledge", "").statusCode())
                .isEqualTo(400);
    }

    private void bulk() throws Exception {
        topic("bulk", 1);
        api.text(
                "POST",
                "topics/bulk/messages/batch?by-key=false",
                "{\"messages\":[" + String.join(",", Collections.nCopies(1_000, "{\"body\":\"m\"}")) + "]}");
        List<String> leases = new ArrayList<>();
        int largest = 0;
        while (leases.size() < 1_000) {
            JsonNode taken = api.json("POST", "groups/bulk/take?topic=bulk&count=1000&wait=20s&lease=1h", "");
            assertThat(taken.get("items")).isNotEmpty();
            largest = Math.max(largest, taken.get("items").size());
            leases.addAll(taken.findValuesAsText("lease"));
        }
        assertThat(largest).isGreaterThan(32);
        List<String> items =
                new ArrayList<>(leases.stream().map(lease -> item(lease, "")).toList());
        items.set(0, item(leases.get(0), ",'action':'give-back','delay':'0s'"));
        items.set(1, item(leases.get(1), ",'action':'dead-letter','reason':'spam'"));
        items.set(2, item(leases.get(2), ",'action':'extend','duration':'2h'"));
        items.set(3, item("nonsense", ""));

        JsonNode result = settle(items);

        assertThat(result.get("settled").asInt()).isEqualTo(999);
        assertThat(result.get("failed").findValuesAsText("lease")).containsExactly("nonsense");
        assertThat(deadLetters("bulk", 1).get(0).get("reason").asText()).endsWith(": spam");
        String again = take("bulk").at("/0/lease").asText();
        JsonNode rest = settle(Stream.of(leases.get(0), leases.get(2), leases.get(3), again)
                .map(lease -> item(lease, ""))
                .toList());
        assertThat(rest.get("failed").findValuesAsText("lease")).isSubsetOf(leases.get(0));
        await().atMost(PATIENCE)
                .until(() -> api.get("groups/bulk").get("lagMessages").asInt() == 0);
        for (String invalid : List.of(",'action':'ack'", ",'reason':'failed'", ",'action':'extend','duration':'x'")) {
            assertThat(api.send("POST", "leases/settle", "{\"items\":[" + item(again, invalid) + "]}")
                            .statusCode())
                    .isEqualTo(400);
        }
    }

    private static String item(String lease, String fields) {
        return ("{'lease':'" + lease + "'" + fields + "}").replace('\'', '"');
    }

    private JsonNode settle(List<String> items) throws Exception {
        return api.json("POST", "leases/settle", "{\"items\":[" + String.join(",", items) + "]}");
    }

    /** The classic delays would make the three retries take longer than a take waits. */
    private void groupDelays() throws Exception {
        topic("hasty", 1);
        assertThat(api.json("PUT", "groups/hasty", "{\"retryDelays\":[\"1ms\",\"2ms\"]}")
                        .get("retryDelays")
                        .toString())
                .isEqualTo("[\"PT0.001S\",\"PT0.002S\"]");
        api.text("POST", "topics/hasty/messages", "{\"body\":\"m\"}");
        for (int retry = 0; retry < 3; retry++) {
            api.text("POST", lease("hasty") + "/give-back", "");
        }

        assertThat(take("hasty").at("/0/attempt").asInt()).isEqualTo(4);
    }

    private boolean has(String capability) throws Exception {
        return api.get("login").get("capabilities").toString().contains('"' + capability + '"');
    }

    private void allPartitions() throws Exception {
        int topics = 2 * shards;
        for (int topic = 0; topic < topics; topic++) {
            topic("turn" + topic, 2);
        }
        Set<String> used = new HashSet<>();
        for (int i = 0; i < 2 * shards * topics; i++) {
            JsonNode receipt = api.json("POST", "topics/turn" + i % topics + "/messages", "");
            used.add(receipt.get("topic") + " " + receipt.get("broker") + " " + receipt.get("partition"));
        }
        assertThat(used).hasSize(2 * shards * topics);
    }

    private void consumersAreMembers() throws Exception {
        topic("polled", 1);
        api.text("PUT", "groups/polled", "{}");
        api.text("POST", "topics/polled/messages/batch", "{\"messages\":[{\"body\":\"\"},{\"body\":\"\"}]}");
        assertThat(api.get("groups/polled").get("members").intValue()).isZero();
        assertThat(take("polled")).hasSize(1);
        assertThat(api.get("groups/polled").get("members").intValue()).isOne();
        if (has("members")) {
            assertThat(api.get("groups/polled/members").findValuesAsText("language"))
                    .containsExactly("HTTP");
            assertThat(api.get("connections").findValuesAsText("role")).contains("producer");
            assertThat(api.get("connections?group=polled").findValuesAsText("role"))
                    .containsExactly("consumer");
            assertThat(api.text("GET", "/metrics", "")).containsPattern("consumer_connections.*\"polled\".*\"http\"");
        }
        if (shards == 1) { // what the rule no-consumer compares
            await().atMost(PATIENCE)
                    .until(() ->
                            api.get("alerts/reading").at("/lags/polled/members").asInt() == 1);
        }
    }

    private void escapedPaths() throws Exception {
        topic("escaped", 1);
        String id = "a/b+c%2F#?";
        api.text("POST", "topics/escaped/messages", "{\"body\":\"\",\"id\":\"" + id + "\"}");
        assertThat(api.get("topics/escaped/messages/a%2Fb+c%252F%23%3F")
                        .get("id")
                        .asText())
                .isEqualTo(id);
    }

    private void mixedBodies() throws Exception {
        topic("mixed", 1);
        api.text("POST", "topics/mixed/messages/batch", """
                {"messages": [{"body": "MjIAAAFv", "encoding": "base64"}, {"body": "1 2"}, {"body": ""}, {"body": [1]}]}""");
        var request = api.request("POST", "groups/mixed/take?topic=mixed&wait=30s&count=9&encoding=json", "")
                .header("Accept", "application/json");
        assertThat(api.client().send(request.build(), BodyHandlers.ofString()).body())
                .containsSubsequence(
                        "\"base64\",\"body\":\"MjIAAAFv\"",
                        "\"text\",\"body\":\"1 2\"",
                        "\"text\",\"body\":\"\"",
                        "\"json\",\"body\":[1]");
    }

    private void head() throws Exception {
        Map<String, String> types = Map.of(
                "/health/ready", "application/json",
                "/metrics", "text/plain",
                "topics/known", "application/json",
                "events", "text/event-stream",
                "topics/known/messages/export", "application/jsonl",
                "topics/missing", "application/problem+json");
        for (Map.Entry<String, String> path : types.entrySet()) {
            HttpResponse<String> response = api.send("HEAD", path.getKey(), "");
            assertThat(response.statusCode()).isEqualTo(path.getKey().endsWith("missing") ? 404 : 200);
            assertThat(response.headers().firstValue("Content-Type").orElse("")).startsWith(path.getValue());
            assertThat(response.headers().firstValue("Content-Length")).isNotEqualTo(Optional.of("0"));
            assertThat(response.body()).isEmpty();
        }
    }

    private void wrongMethod() throws Exception {
        Map<String, String> allowed =
                Map.of("/health/ready", "GET, HEAD", "topics/known", "DELETE, GET, HEAD, PUT", "groups/g/take", "POST");
        for (Map.Entry<String, String> path : allowed.entrySet()) {
            HttpResponse<String> response = api.send("PATCH", path.getKey(), "");
            assertThat(response.statusCode()).isEqualTo(405);
            assertThat(response.headers().firstValue("Allow")).contains(path.getValue());
        }
        assertThat(api.send("PATCH", "nothing", "").statusCode()).isEqualTo(404);
    }

    private void topic(String name, int partitions) throws Exception {
        api.text("PUT", "topics/" + name, "{\"partitions\":" + partitions + "}");
    }

    /** Takes from the topic for the group of the same name. */
    private JsonNode take(String name) throws Exception {
        return api.json("POST", "groups/" + name + "/take?wait=30s&topic=" + name, "")
                .get("items");
    }
}
