package io.ternmq.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.LimitKind.Effect;
import io.ternmq.server.MainSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Keeps the limits, their settings and their page in step. Run with {@code -Dtern.docs.write=true} to write the page. */
class LimitsDocTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final Path PAGE = ROOT.resolve("docs/reference/limits.md");

    /** A use of a constant other than for reading its size. */
    private static final Pattern USE = Pattern.compile("LimitKind\\s*\\.([A-Z_]+)\\b(?!\\s*\\.max\\()");

    /** The settings that end in {@code -max} but are no limit of their own, each with the reason. */
    private static final Map<String, String> NO_LIMITS = Map.of(
            "transaction.check-max", "counts attempts, like a group's retries, and then moves the message to a topic",
            "kafka.transaction-timeout-max", "validates a value of one request",
            "mqtt.keep-alive-max", "validates or lowers a value of one request",
            "mqtt.client-id-length-max", "validates a name",
            "mqtt.topic-levels-max", "validates a name",
            "mqtt.topic-aliases-max", "validates a number that the protocol has negotiated",
            "mqtt.outbound-aliases-max", "further topics are sent by name",
            "mqtt.topics-max", "further messages share a topic");

    private static final String HEAD = """
        # Limits

        Everything that a client can make grow has a limit. When one rejects, drops or pauses, the server reports a
        [problem](problems.md#limits-and-resources) that names the limit and the clients that it affected most:

        ```text
        limit reached 12 times by 10.0.0.7: connections of one protocol, 4,096 of 4,096 in use (Kafka)
        ```

        A client that has logged in is named by its user, address and client id: `shop at 10.0.0.7 (rdkafka)`.

        A limit counts as reached until it has gone a minute without a hit. A limit that the server measures is also reported
        before that, from 90 %. The size of a single message or a client's rate cannot be measured in advance.

        | metric | meaning |
        |---|---|
        | `ternmq_limit_hits_total` | how often the limit has rejected, dropped or paused on this node |
        | `ternmq_limit_used`, `ternmq_limit_max` | the use and the size of a measured limit, at its fullest shard, port or client |

        The label `limit` has the name from the tables below. This expression finds the limits that are over 80 % used:

        ```text
        ternmq_limit_used / ternmq_limit_max > 0.8
        ```

        A size with a [setting](settings.md) is that setting's default. [Sizing](../operate/sizing.md) explains the budget.
        An embedded queue and a queue in a database report their limits in the same way.
        """;

    private static final String TAIL = """

        ## A Java consumer

        These apply to each topic of a consumer or a Spring listener, on every engine. They are not reported as problems.

        | limits | size | at the limit |
        |---|---|---|
        | concurrent handler calls | `concurrency`: 16 by default, up to 100,000 | Messages wait. |
        | a batch | 1,000 messages, and a wait of 1 h | The builder throws. |
        | messages that wait for a handler | up to 512, and those of the next 100 ms | The consumer receives no more. |
        | the size of the held messages | a quarter of the heap | The consumer receives no more. |
        | lease renewals in flight | 2,048 | Further renewals wait. |

        `partition-open-messages` and `group-open-messages` above also bound how many handlers of a group get a message.
        """;

    private static String introduction(Effect effect) {
        return switch (effect) {
            case SHARED -> """
                ## Limits that all clients share

                These are reported as `limit-near` and then as `limit-reached`. Both make the server's health degraded.
                """;
            case OVERLOAD -> """
                ## Queues of work

                These are reported as `overloaded`. They drain by themselves, so the server stays healthy.
                """;
            case REJECTS_CLIENT -> """
                ## Limits that reject one client

                These are reported as `client-limited`. Other clients carry on, so the server stays healthy.
                """;
            case PAUSES_CLIENT -> """
                ## Flow control

                These are reported as `client-paused`, which is only a notice. A client at full speed may well reach them.
                """;
        };
    }

    @Test
    void pageSaysWhatTheCodeSays() throws IOException {
        var page = new StringBuilder(HEAD);
        for (Effect effect : Effect.values()) {
            page.append('\n').append(introduction(effect));
            page.append("\n| name | limits | size | at the limit | remedy |\n|---|---|---|---|---|\n");
            Arrays.stream(LimitKind.values())
                    .filter(kind -> kind.effect() == effect)
                    .forEach(kind -> page.append(row(kind)));
        }
        page.append(TAIL);
        if (Boolean.getBoolean("tern.docs.write")) {
            Files.writeString(PAGE, page);
        }
        assertThat(PAGE).hasContent(page.toString());
    }

    private static String row(LimitKind kind) {
        return "| `%s` | %s | %s | %s | %s |\n"
                .formatted(kind.code(), kind.description(), size(kind), kind.consequence(), kind.remedy());
    }

    private static String size(LimitKind kind) {
        if (kind.setting().isEmpty()) {
            return kind.sizeText();
        }
        String value = ServerSetting.all().stream()
                .filter(setting -> setting.key().equals(kind.setting()))
                .findAny()
                .orElseThrow(() -> new AssertionError(kind + " names an unknown setting"))
                .defaultText();
        return "`" + kind.setting() + "`" + (kind.sizeText().isEmpty() ? " = `" + value + "`" : ": " + kind.sizeText());
    }

    @Test
    void everyMaximumInTheSettingsIsALimit() {
        Set<String> ofLimits =
                Arrays.stream(LimitKind.values()).map(LimitKind::setting).collect(Collectors.toSet());

        assertThat(ServerSetting.all().stream()
                        .map(Setting::key)
                        .filter(key -> key.endsWith("-max") && !ofLimits.contains(key)))
                .as("settings without a LimitKind")
                .containsExactlyInAnyOrderElementsOf(NO_LIMITS.keySet());
    }

    @Test
    void everyLimitIsReportedSomewhere() throws IOException {
        Set<String> used = new HashSet<>();
        for (Path source : MainSources.all()) {
            USE.matcher(Files.readString(source)).results().forEach(use -> used.add(use.group(1)));
        }

        assertThat(Arrays.stream(LimitKind.values()).map(LimitKind::name).filter(name -> !used.contains(name)))
                .isEmpty();
    }
}
