package io.ternmq.tests.console;

import static io.ternmq.fixtures.MockSchemaRegistry.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.fixtures.MockSchemaRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DecodedRecordsTest {
    private static final String MARKUP = "<img src=x>";

    /** A long search takes millions of messages, so the responses are paused ones until the test lets them end. */
    private static final String PAUSE_EARLY = """
            { const real = fetch;
              let isFirst = true;
              window.fetch = async (url, options) => {
                if (!String(url).includes('text=') || window.mayEnd) return real(url, options);
                const { items, next } = await (await real('api/v1/topics/orders/messages?limit=1')).json();
                const page = { items: isFirst ? items : [], next, paused: true, unexamined: 2 };
                isFirst = false;
                return Response.json(page);
              }; }""";

    @Test
    void recordsAreShownAsTextAndFoundByTheirFields(@TempDir Path folder) throws Exception {
        assumeTrue(Browser.program().isPresent(), "no Chromium on PATH or in " + Browser.SETTING);
        try (var registry = new MockSchemaRegistry();
                Browser browser = Browser.start(Browser.program().orElseThrow(), folder.resolve("browser"));
                Console console = Console.start(
                        Console.Setup.SERVER, folder.resolve("data"), "schema-registry.url=" + registry.url())) {
            int id = registry.register("orders-value", "AVRO", """
                    {"type": "record", "name": "Order", "fields": [
                      {"name": "customer", "type": "int"}, {"name": "note", "type": "string"}]}""");
            TernMQ mq = console.connect();
            mq.send(Message.to("orders").body(record(id, order(42, MARKUP))));
            mq.send(Message.to("orders").body(record(id, order(43, "second"))));
            mq.send(Message.to("orders").body(record(77, new byte[0])));
            console.disconnect(mq);

            Page page = browser.open(1280, 900);
            page.go(console.page("topics/orders"));
            page.sees("Not decoded: the registry has no schema 77");
            page.sees("\"note\":\"second\"");
            page.choose("Search by", "JSON field");
            page.fill("JSON field", "customer=42");
            page.seesNoMore("second");
            page.sees("The search skipped 1 record that it could not decode.");
            page.click("{\"customer\":42");
            page.sees("Avro, schema 1");
            page.sees("\"note\": \"" + MARKUP + "\"");
            assertThat(page.eval("document.querySelectorAll('main img').length").asInt())
                    .isZero();
            page.click("Hex");
            page.sees("00 00 00 00 01 54");

            page.eval(PAUSE_EARLY);
            page.choose("Search by", "Body contains");
            page.sees("About 2 messages left to examine.");
            page.click("Pause");
            page.sees("The search is paused.");
            page.click("中文");
            page.sees("目前有 1 条结果。");
            page.sees("Avro，Schema 1");
            page.eval("window.mayEnd = true");
            page.click("继续搜索");
            page.seesNoMore("目前有 1 条结果。");
            assertThat(page.eval("document.querySelectorAll('td a.body').length")
                            .asInt())
                    .isOne();
            assertThat(page.complaints()).isEmpty();
            page.close();
        }
    }

    /** Avro writes a number below 64 as one byte with twice its value. */
    private static byte[] order(int customer, String note) {
        return ("" + (char) (2 * customer) + (char) (2 * note.length()) + note).getBytes(UTF_8);
    }
}
