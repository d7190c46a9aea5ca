package io.ternmq.server.settings;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Run with {@code -Dtern.docs.write=true} to write the page anew. */
class SettingsDocTest {

    private static final Path PAGE = Path.of("..", "..", "docs", "reference", "settings.md");

    /** Keys, each with the reason to change it. */
    private static final List<Map.Entry<String, String>> FIRST = List.of(
            entry("data.dir", "keep the data on a disk of its own"),
            entry("server.host", "accept clients from other machines"),
            entry("server.advertise", "tell clients the name under which they reach this server"),
            entry("access", "require [logins](../operate/security.md) from the first start"),
            entry("tls.certificate", "use your own [certificate](../operate/security.md#tls), with `tls.key`"),
            entry("log.retention-time", "keep messages for a longer or shorter time"),
            entry("log.retention-size", "limit the disk space of the messages"),
            entry("topic.auto-create", "reject sends to topics that nobody has created"),
            entry("backup.destination", "take [backups](../operate/backup.md) regularly"),
            entry("cluster.nodes", "run a [cluster](../operate/cluster.md)"));

    /** Headings, each with a pattern of its keys. A setting belongs to the first that matches. */
    private static final List<Map.Entry<String, String>> SUBJECTS = List.of(
            entry("Server", "(data|feature|logging|store)\\..*|server\\.shards|broker\\.name"),
            entry("Addresses and ports", "(server|nameserver|broker|external)\\..*|grpc\\.(enabled|port)"),
            entry("Logins and TLS", "access.*|(audit|oidc|tls|grpc)\\..*"),
            entry("Storage and retention", "(log|flush)\\..*"),
            entry("Backups", "(backup|standby)\\..*"),
            entry("Topics, groups and transactions", "(topic|group|transaction)\\..*"),
            entry("Connections and memory", "(connection|memory)\\..*"),
            entry("Cluster", "(cluster|node)\\..*"),
            entry("Registry", "registry\\..*"),
            entry("Kafka", "kafka\\..*"),
            entry("Schema registry", "schema-registry\\..*"),
            entry("HTTP", "http\\..*"),
            entry("MQTT", "mqtt\\..*"));

    private static final int LINE_MAX = 118;

    @Test
    void pageSaysWhatTheCodeSays() throws IOException {
        List<Setting<?>> left = new ArrayList<>(ServerSetting.all());
        var text = new StringBuilder("""
        # Settings

        ```bash
        tern server --config ternmq.properties --set log.retention-time=7d
        ```

        ## Start with these

        | setting | default | change it to |
        |---|---|---|
        %s
        All settings, by subject:

        %s

        ## Where values come from

        Each of these sources overrides the ones before it:

        1. the default
        2. `--config`, in the order given: properties files, and
           [a key in a registry](../operate/registry.md#settings-from-a-registry)
        3. `--set KEY=VALUE`
        4. the flags `--data`, `--port` (the broker's, and all others that `--set` does not name), `--host`, `--advertise`,
           `--cluster` and `--join`
        5. a live change

        An unknown key or a value out of range stops the start with the key, the value and what was expected. So do, in a
        file, quotes around a value, a comment after a value, and two different values for one key. Write `\\#` for a `#` that
        would look like the start of a comment.

        ## Check before a restart

        ```bash
        tern server --config ternmq.properties --check
        ```

        With `--check`, the server validates its settings, prints what it would start, and exits with the status that a failed
        start would have, or with 0. It reads the certificates, keys and other files that the settings name, and compares the
        settings with [the data directory](cluster.md#settings-that-contradict-the-data-directory). It changes nothing,
        so it can run beside the running server; run it as the same user. It does not test whether the ports are free, and
        connects to no other node, database or backup destination.

        ## Sizes and durations

        Settings, commands, REST, topic attributes, and the settings of Java and Spring share one notation.

        | | examples | units |
        |---|---|---|
        | size | `1048576`, `64MiB`, `64mb`, `64 M`, `20Gi` | B, KiB, MiB, GiB, TiB; each is 1,024 of the one before, also as KB, MB, GB, TB |
        | duration | `90s`, `3 days`, `1h30m`, `2w`, `6mo`, `1y`, `PT72H` | ms, s, m, h, d, w, mo (30 days), y (365 days) |

        - Numbers are whole. A duration other than 0 needs a unit, except in Spring Boot's own notation for properties.
        - The case of letters does not matter, in `TRUE` and `Async` neither. **The exception is `6M`.** Where it could mean
          six months, as in a retention time, it is rejected: write `6m` or `6mo`. Elsewhere it means minutes.
        - Topic attributes and live settings are stored in units up to days, so `6mo` is shown as `180d`.

        ## Change settings live

        ```bash
        tern settings list --live                  # values and their sources
        tern settings set log.retention-time 7d    # PUT /api/v1/settings/KEY {"value": "7d"}
        tern settings reset log.retention-time     # DELETE /api/v1/settings/KEY
        ```

        An administrator can change the settings marked *live*, also in the console. A change is audited and stored in the
        log, so it survives restarts and reaches every shard and node within about a second. Limits apply to open
        connections too; a lower `connection.count-max` closes none. Embedded queues and `--store` have no such changes.
        """.formatted(
                        FIRST.stream().map(SettingsDocTest::row).collect(Collectors.joining()),
                        SUBJECTS.stream().map(subject -> link(subject.getKey())).collect(Collectors.joining("\n"))));
        for (Map.Entry<String, String> subject : SUBJECTS) {
            List<Setting<?>> settings = left.stream()
                    .filter(setting -> setting.key().matches(subject.getValue()))
                    .toList();
            left.removeAll(settings);
            text.append("\n## ").append(subject.getKey()).append("\n\n");
            settings.forEach(setting -> text.append(item(setting)));
        }
        assertThat(left).as("settings without a subject").isEmpty();
        String page = text.toString();
        if (Boolean.getBoolean("tern.docs.write")) {
            Files.createDirectories(PAGE.getParent());
            Files.writeString(PAGE, page);
        }
        assertThat(PAGE).hasContent(page);
    }

    private static String row(Map.Entry<String, String> first) {
        String value = ServerSetting.all().stream()
                .filter(setting -> setting.key().equals(first.getKey()))
                .findAny()
                .orElseThrow()
                .defaultText();
        return "| `%s` | %s | %s |\n"
                .formatted(first.getKey(), value.isEmpty() ? "" : "`" + value + "`", first.getValue());
    }

    private static String link(String heading) {
        return "- [%s](#%s)"
                .formatted(
                        heading,
                        heading.toLowerCase(Locale.ROOT).replace(",", "").replace(' ', '-'));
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
