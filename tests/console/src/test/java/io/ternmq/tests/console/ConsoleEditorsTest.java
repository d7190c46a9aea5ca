package io.ternmq.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test edits one field in the browser, and compares everything else through the REST API. */
class ConsoleEditorsTest {
    private static final String AWKWARD = """
            "body": "id,amount\\r\\n7,1O\\n\\rend\\r\\n", "keys": ["order-7", "cart-3"], "tag": "paid", "orderingKey": "customer-7",
            "properties": {"address": "street=1 Main\\r\\ncity=X", "a=b": " padded ", "quote": "\\"q\\"", "__TypeId__": "Order"}""";

    private static Browser browser;
    private static Console console;
    private static Page page;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        assumeTrue(Browser.program().isPresent(), "no Chromium on PATH or in " + Browser.SETTING);
        browser = Browser.start(Browser.program().orElseThrow(), folder.resolve("browser"));
        console = Console.start(Console.Setup.SERVER, folder.resolve("data"));
        page = browser.open(1280, 900);
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (console != null) {
            console.close();
        }
    }

    @AfterEach
    void theBrowserLoggedNoError() {
        assertThat(page.complaints()).isEmpty();
        page.leave();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                AWKWARD + ", \"lane\": \"blue\"",
                "\"body\": \"AP8NCg==\", \"encoding\": \"base64\", \"orderingKey\": \"two\\nlines\"",
                "\"body\": \"x\", \"priority\": 3, \"keys\": [\"one key\"]",
                """
                "binary": {"key": "AP8=", "nullBody": true,
                  "headers": [{"name": "a=b", "value": "1"}, {"name": "a=b"}, {"name": "text", "value": "x\\r\\n"}]}"""
            })
    void aResentMessageDiffersOnlyInItsTag(String fields) throws Exception {
        String topic = "resent" + Integer.toUnsignedString(fields.hashCode());
        console.rest("PUT", "topics/" + topic, "{\"partitions\": 1}");
        console.rest("POST", "topics/" + topic + "/messages", "{" + fields + "}");

        page.go(console.page("topics/" + topic));
        page.clickInRow("");
        page.click("Edit and resend");
        page.fill("Tag", "mended");
        typeAfter("headers", "", "\n"); // an edit that changes no header
        page.click("Send");
        page.sees("Stored in partition");

        JsonNode messages =
                console.rest("GET", "topics/" + topic + "/messages", "").get("items");
        assertThat(messages).hasSize(2).anyMatch(one -> one.path("tag").asText().equals("mended"));
        assertThat(content(messages.get(0), "TAGS")).isEqualTo(content(messages.get(1), "TAGS"));
    }

    @Test
    void aRedrivenDeadLetterDiffersOnlyInTheEditedLines() throws Exception {
        console.rest("PUT", "groups/billing", "{\"retriesMax\": 0}");
        console.rest("POST", "topics/orders/messages", "{" + AWKWARD + "}");
        JsonNode taken = console.rest("POST", "groups/billing/take?topic=orders&wait=30s", "");
        console.rest("POST", "leases/" + taken.at("/items/0/lease").asText() + "/give-back", "");
        ObjectNode expected =
                content(console.rest("GET", "topics/orders/messages", "").at("/items/0"));

        page.go(console.page("dead-letters"));
        page.clickInRow("order-7");
        page.click("Edit and redrive");
        typeAfter("body", "id,amount", ",note\n6,1");
        typeOver("properties", "__TypeId__=Order", "added=\"a\\nb\"");
        page.click("Redrive");
        page.sees("Sent to orders");

        expected.put("body", "id,amount,note\r\n6,1\r\n7,1O\n\rend\r\n");
        expected.withObject("/properties").put("added", "a\nb").remove("__TypeId__");
        assertThat(content(console.rest("GET", "topics/orders/messages", "").at("/items/0"), "REDRIVEN_FROM"))
                .isEqualTo(expected);
    }

    @Test
    void aScheduleKeepsItsStartItsMessageAndAConcurrentPause() throws Exception {
        console.rest("PUT", "schedules/report", """
                {"every": "24h", "start": "2090-01-01T03:00:00Z", "topic": "reports", %s}""".formatted(AWKWARD));
        page.go(console.page("schedules?at=report"));
        page.click("Edit");
        page.fill("Topic", "archive");
        console.rest("POST", "schedules/report/pause", "");
        ObjectNode expected = console.rest("GET", "schedules/report", "").put("topic", "archive");

        page.click("Save");
        page.sees("Saved report");

        assertThat(console.rest("GET", "schedules/report", "")).isEqualTo(expected);
    }

    @Test
    void aGroupAndItsFairKeysKeepEachOthersSettings() throws Exception {
        console.rest("PUT", "groups/render", "{}");
        page.go(console.page("groups/render"));
        page.click("Edit");
        page.fill("Header of fair keys", "tenant");
        page.fill("Concurrency limit", "4");
        page.click("Save");
        page.sees("Fair keys");
        console.rest(
                "POST", "topics/pages/messages", "{\"body\": \"x\", \"properties\": {\"tenant\": \"<b>a b</b>\"}}");
        console.rest("POST", "groups/render/take?topic=pages&wait=30s", "");
        page.sees("<b>a b</b>");
        page.click("Edit key");
        page.tick("Pause");
        page.click("Save");
        page.sees("paused");
        page.click("Edit");
        page.fill("Maximum retries", "7");
        page.click("Save");
        page.sees("7, unless");
        assertThat(console.rest("GET", "groups/render", "").get("attributes").fieldNames())
                .toIterable()
                .containsExactlyInAnyOrder("fair.header", "fair.concurrency", "fair.paused.<b>a%20b</b>");
    }

    @Test
    void aRuleKeepsPatternsWithSeparators() throws Exception {
        console.rest("PUT", "alerts/rules/a-wallet", "{\"watch\": \"transaction-age\", \"of\": [\"wallet 1,2\"]}");
        ObjectNode expected = console.rest("GET", "alerts/rules/a-wallet", "").put("above", 77);

        page.go(console.page("alerts?tab=rules"));
        page.sees("a-wallet");
        page.eval("[...document.querySelectorAll('tbody tr')].find((row) => row.innerText.includes('a-wallet'))"
                + ".querySelector('button').click()");
        page.fill("Threshold", "77");
        page.click("Save");
        page.sees("Saved a-wallet");

        assertThat(console.rest("GET", "alerts/rules/a-wallet", "")).isEqualTo(expected);
    }

    @Test
    void aTopicAndAGroupKeepWhatOthersChangedMeanwhile() throws Exception {
        console.rest("PUT", "topics/prices", "{\"attributes\": {\"cleanup.policy\": \"compact,delete\"}}");
        page.go(console.page("topics/prices"));
        page.click("Edit");
        page.tick("Writable");
        JsonNode topic = console.rest("PUT", "topics/prices", "{\"readable\": false}");
        page.click("Save");
        page.sees("Saved prices");

        console.rest("PUT", "groups/shipping", "{}");
        page.go(console.page("groups/shipping"));
        page.sees("Maximum retries");
        page.click("Edit");
        page.tick("Ordered consumption");
        ObjectNode group = console.rest("PUT", "groups/shipping", "{\"retriesMax\": 2}");
        page.click("Save");
        page.sees("Saved shipping");

        ObjectNode saved = console.rest("GET", "topics/prices", "");
        assertThat(saved.get("attributes")).isEqualTo(topic.get("attributes"));
        assertThat(List.of(saved.get("readable"), saved.get("writable"))).noneMatch(JsonNode::asBoolean);
        assertThat(console.rest("GET", "groups/shipping", "")).isEqualTo(group.put("ordered", true));
    }

    @Test
    void anyEditKeepsTheOtherLineEndsAndAnyPropertySurvivesItsText() {
        page.go(console.page(""));
        page.settles();

        JsonNode failures = page.eval("""
                import(document.querySelector('script[type=module]').src.replace('app.js', 'core/editing.js')).then((editing) => {
                  let seed = 1;
                  const below = (bound) => (seed = (seed * 48271) % 2147483647) % bound;
                  const text = (parts) => Array.from({ length: below(7) }, () => parts[below(parts.length)]).join('');
                  const failures = [];
                  for (let i = 0; i < 2000; i++) {
                    const [head, tail] = [0, 1].map(() => text(['a', 'a\\r\\n', 'a\\n', 'a\\r']));
                    const edited = editing.withEdit(head + 'X' + tail, editing.withLineFeeds(head + 'Y\\nY' + tail));
                    if (!edited.startsWith(head + 'Y') || !edited.endsWith('Y' + tail)) failures.push(edited);
                    const pair = [0, 1].map(() => text(['a', '=', '"', '\\\\', ' ', '\\n', '\\r']));
                    const read = editing.propertiesFrom(editing.propertyLines([pair]));
                    if (JSON.stringify(Object.entries(read)) !== JSON.stringify([pair])) failures.push(pair);
                  }
                  return failures;
                })""");

        assertThat(failures.toString()).isEqualTo("[]");
    }

    private static void typeAfter(String field, String anchor, String text) {
        select(field, anchor, true);
        page.type(text);
    }

    private static void typeOver(String field, String old, String text) {
        select(field, old, false);
        page.type(text);
    }

    private static void select(String field, String text, boolean isAfter) {
        page.sees("Properties");
        page.eval("""
                ((field, text, isAfter) => {
                  const at = field.value.indexOf(text);
                  field.focus();
                  field.setSelectionRange(isAfter ? at + text.length : at, at + text.length);
                })(document.querySelector('dialog [name=%s]'), %s, %s)""".formatted(field, Page.quoted(text), isAfter));
    }

    /** Returns what the sender has said, without the message's id. */
    private static ObjectNode content(JsonNode message, String... ignoredProperties) {
        ObjectNode content = message.<ObjectNode>deepCopy().retain("body", "encoding", "keys", "binary", "properties");
        content.withObject("/properties").remove(List.of(ignoredProperties)).remove("UNIQ_KEY");
        return content;
    }
}
