package io.ternmq.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Partition;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.message.Origin;
import io.ternmq.engine.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MessageFormatTest {

    @Test
    void showsTextAsText() {
        MessageDetails message = message("grüß\tGott".getBytes(StandardCharsets.UTF_8));
        assertThat(MessageFormat.line(message, false))
                .isEqualTo("3/7  1970-01-01T00:00:02Z  ID  tag=paid  keys=42 43  retries=1  grüß\tGott");
        JsonObject json = JsonObject.read(MessageFormat.json(message));
        assertThat(json.text("body", "")).isEqualTo("grüß\tGott");
        assertThat(json.number("offset", 0)).isEqualTo(7);
        assertThat(json.object("properties").text("TAGS", "")).isEqualTo("paid");
    }

    @Test
    void showsBytesAsHexAndAsBase64() {
        MessageDetails message = message(new byte[] {(byte) 0xFF, 0, 1});
        assertThat(MessageFormat.line(message, false)).endsWith("  0xff0001");
        assertThat(JsonObject.read(MessageFormat.json(message)).text("bodyBase64", ""))
                .isEqualTo("/wAB");
    }

    @Test
    void showsTextAsHexWhenAsked() {
        assertThat(MessageFormat.line(message(new byte[] {'a'}), true)).endsWith("  0x61");
    }

    @Test
    void keepsControlCharactersOffTheTerminal() {
        assertThat(MessageFormat.line(message(new byte[] {27, '[', 'm'}), false))
                .endsWith("  0x1b5b6d");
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
                .forEach((properties, shown) -> assertThat(MessageFormat.line(
                                new MessageDetails("T", 3, 7, "00", 1, 2, 0, properties, new byte[] {'a'}), false))
                        .endsWith(shown + "  a"));
    }

    @Test
    void aDeliveredRetryShowsItsOriginalTopicButADeadLetterDoesNot() {
        Map.of("%RETRY%billing", "orders", "%DLQ%billing", "%DLQ%billing").forEach((stored, shown) -> {
            var origin = new Origin("broker-a", stored, 0, null, 0, Map.of(), false, 0);
            var message = new StoredMessage(
                    new Partition("orders", "broker-a", 0),
                    0,
                    "ID",
                    new byte[1],
                    StoredMessage.SenderHeaders.of(Map.of()),
                    Map.of(),
                    2,
                    Instant.EPOCH,
                    Instant.EPOCH,
                    origin);
            assertThat(MessageFormat.fields(MessageDetails.delivered(message, Partition::id)))
                    .containsEntry("topic", shown);
        });
    }

    private static MessageDetails message(byte[] body) {
        Map<String, String> properties = Map.of("UNIQ_KEY", "ID", "TAGS", "paid", "KEYS", "42 43");
        return new MessageDetails("T", 3, 7, "00", 1_000, 2_000, 1, properties, body);
    }
}
