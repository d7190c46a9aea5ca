package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Run with {@code -Dtern.docs.write=true} to write the page anew. */
class SettingsDocTest {

    private static final Path PAGE = Path.of("..", "..", "docs", "settings.md");
    private static final String HEAD = """
        # Settings

        Made from `ServerSetting`, the one place where settings are declared; a test compares this page with it.

        Each of these sources overrides the ones before it:

        1. the default
        2. `--config`, in the order given: properties files, and [a key in a registry](registry.md#settings-from-a-registry)
        3. `--set KEY=VALUE`
        4. the flags `--data`, `--port` (the broker's, and all others that `--set` does not name), `--host`, `--advertise`,
           `--cluster` and `--join`
        5. a live change

        An unknown key or a value out of range stops the start with the key, the value and what was expected.

        Sizes are written as `1048576`, `64MiB`, `64mb` or `64 M`, durations as `1500`, `1500ms`, `90s` or `3 days`. Units
        are B, KiB, MiB, GiB, TiB (each 1,024 of the one before, also when written KB, MB, GB, TB) and ms, s, m, h, d. The
        case of letters does not matter, in `TRUE` and `Async` neither.

        ## Change settings live

        ```bash
        tern settings list --live                  # values and their sources
        tern settings set log.retention-time 7d    # PUT /api/v1/settings/KEY {"value": "7d"}
        tern settings reset log.retention-time     # DELETE /api/v1/settings/KEY
        ```

        An administrator can change the settings marked *live*, also in the console. A change is audited and stored in the
        log, so it survives restarts and reaches every shard and node within about a second. Limits apply to open
        connections too; a lower `connection.count-max` closes none. Embedded queues and `--store` have no such changes.

        ## All settings

        """;
    private static final int LINE_MAX = 118;

    @Test
    void pageSaysWhatTheCodeSays() throws IOException {
        String page =
                HEAD + ServerSetting.all().stream().map(SettingsDocTest::item).collect(Collectors.joining());
        if (Boolean.getBoolean("tern.docs.write")) {
            Files.createDirectories(PAGE.getParent());
            Files.writeString(PAGE, page);
        }
        assertThat(PAGE).hasContent(page);
    }

    private static String item(Setting<?> setting) {
        String value = setting.defaultText().isEmpty() ? "" : " = `" + setting.defaultText() + "`";
        String text = "- **`%s`**%s%s: %s Expected: %s."
                .formatted(
                        setting.key(),
                        value,
                        ServerSetting.live().contains(setting) ? " (*live*)" : "",
                        setting.doc(),
                        setting.type().expectation());
        return wrapped(text);
    }

    /** No line begins with what Markdown would take for a new item, such as the end of "P - 1.". */
    private static String wrapped(String text) {
        StringBuilder lines = new StringBuilder();
        int columns = 0;
        for (String word : text.split(" (?![-+*] |\\d+\\. )", -1)) {
            if (columns > 0 && columns + 1 + word.length() > LINE_MAX) {
                lines.append("\n ");
                columns = 1;
            }
            lines.append(columns == 0 ? "" : " ").append(word);
            columns += (columns == 0 ? 0 : 1) + word.length();
        }
        return lines.append('\n').toString();
    }
}
