package io.ternmq.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.DecodedRecord;
import io.ternmq.admin.MessageView;
import io.ternmq.cli.terminal.OutputLines;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.json.JsonText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MessageFormatTest {

    @Test
    void showsTextAsText() {
        MessageView message = message("grüß\tGott".getBytes(StandardCharsets.UTF_8));
        assertThat(line(message, false))
                .isEqualTo("3/7  1970-01-01T00:00:02Z  ID  tag=paid  keys=42 43  retries=1  grüß\tGott");
        JsonObject json =
                JsonObject.read(JsonText.line(MessageFormat.fields(message, DecodedRecord.PLAIN, DecodedRecord.PLAIN)));
        assertThat(json.text("body", "")).isEqualTo("grüß\tGott");
        assertThat(json.number("offset", 0)).isEqualTo(7);
        assertThat(json.object("properties").text("TAGS", "")).isEqualTo("paid");
    }

    @Test
    void showsBytesAsHexAndAsBase64() {
        MessageView message = message(new byte[] {(byte) 0xFF, 0, 1});
        assertThat(line(message, false)).endsWith("  0xff0001");
        assertThat(JsonObject.read(
                                JsonText.line(MessageFormat.fields(message, DecodedRecord.PLAIN, DecodedRecord.PLAIN)))
                        .text("bodyBase64", ""))
                .isEqualTo("/wAB");
    }

    @Test
    void showsTextAsHexWhenAsked() {
        assertThat(line(message(new byte[] {'a'}), true)).endsWith("  0x61");
    }

    @Test
    void keepsControlCharactersOffTheTerminal() {
        assertThat(line(message(new byte[] {27, '[', 'm'}), false)).endsWith("  0x1b5b6d");
    }

    @Test
    void findsEveryUnprintableByteAtEveryIndex() {
        for (int value = 0; value < 256; value++) {
            for (int index = 0; index < 19; index++) {
                byte[] body = "~ ~ ~ ~ ~ ~ ~ ~ ~ ~".getBytes(StandardCharsets.UTF_8);
                body[index] = (byte) value;
                boolean isText = (value >= ' ' && value <= '~') || "\t\n\r".indexOf(value) >= 0;
                assertThat(MessageFormat.body(body, false).startsWith("0x")).isEqualTo(!isText);
            }
        }
    }

    @Test
    void showsNumbersOfAnySize() {
        for (long number : new long[] {-1, 0, 9, 10, 99, 100, 999_999_999, Integer.MAX_VALUE, Long.MAX_VALUE}) {
            assertThat(new OutputLines().addNumber(number)).hasToString(Long.toString(number));
        }
    }

    @Test
    void showsBinaryKeysAndTagsAsHex() {
        Map.of(
                        Map.of("KEYS", "\0\33"),
                        "keys=0x001b",
                        Map.of("__TERN_KEY", "b/wo"),
                        "keys=0xff0a",
                        Map.of("TAGS", "a\n"),
                        "tag=0x610a")
                .forEach((properties, shown) -> assertThat(line(message(properties, new byte[] {'a'}), false))
                        .endsWith(shown + "  retries=1  a"));
    }

    private static MessageView message(byte[] body) {
        return message(Map.of("UNIQ_KEY", "ID", "TAGS", "paid", "KEYS", "42 43"), body);
    }

    private static MessageView message(Map<String, String> properties, byte[] body) {
        return new MessageView(
                "ID",
                "00",
                "T",
                3,
                7,
                properties.get("KEYS"),
                properties.get("TAGS"),
                Instant.ofEpochSecond(1),
                Instant.ofEpochSecond(2),
                "",
                1,
                properties,
                body.length,
                body,
                false,
                null);
    }

    @Test
    void decodedTextCannotControlTheTerminal() {
        var decoded = new DecodedRecord(DecodedRecord.Outcome.DECODED, 1, null, "\"a" + (char) 0x9b + "2J\"", 0);

        var line = new OutputLines();
        MessageFormat.addContent(line, MessageLine.of(message(new byte[5])), false, DecodedRecord.PLAIN, decoded);
        assertThat(line.toString()).endsWith("  \"a\\u009b2J\"");
    }

    private static String line(MessageView message, boolean hex) {
        return new DecodingFormat(null, new ServerOptions(), true).line(message, hex);
    }
}
