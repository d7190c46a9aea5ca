package io.ternmq.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.Audited;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.Reading;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.alert.rule.RuleEvaluator;
import io.ternmq.alert.rule.RuleViolation;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The console translates texts that the server sends in English. These tests keep both sides in step. */
class ServerTextsTest {
    private static final Path ROOT = Path.of("../..");
    private static final Path CONSOLE = ROOT.resolve("console/ui/src/main/resources/io/ternmq/console");
    private static final Pattern KEY = Pattern.compile("(?m)^  '(.+)': '.+',$");
    private static final String PLACEHOLDER = "\\{\\w+}";

    /** The title argument of a problem, and the titles by kind of error. */
    private static final Pattern PROBLEM_TITLE = Pattern.compile(
            "(?:Problem\\.of\\(\\s*\\d{3},\\s*\"[a-z-]+\",\\s*|case [A-Z_, ]+ -> )\"([A-Z][a-z][^\"]+)\"");

    @Test
    void everySettingHasAChineseDescription() throws IOException {
        assertThat(keys("words/zh-settings.js"))
                .containsExactlyInAnyOrderElementsOf(
                        ServerSetting.all().stream().map(Setting::key).toList());
    }

    @Test
    void everyKindOfProblemHasChineseWords() throws IOException {
        assertThat(Files.readString(CONSOLE.resolve("words/zh-problems.js")))
                .contains(Stream.of(ProblemKind.values())
                        .map(kind -> "  '" + kind.code() + "': ['")
                        .toList());
    }

    @Test
    void everyAuditActionIsTranslated() throws IOException {
        List<String> actions = Stream.of(AdminAreas.class.getMethods())
                .flatMap(area -> Stream.of(area.getReturnType().getMethods()))
                .map(operation -> operation.getAnnotation(Audited.class))
                .filter(Objects::nonNull)
                .map(Audited::value)
                .flatMap(action -> action.equals("dlq") ? withVerbs("dlq %s") : Stream.of(action))
                .toList();
        assertThat(actions).contains("group reset");
        assertThat(keys("words/zh-server.js")).containsAll(actions);
    }

    @Test
    void everyProblemTitleIsTranslated() throws IOException {
        List<String> titles = PROBLEM_TITLE
                .matcher(sources("protocols/http"))
                .results()
                .map(title -> title.group(1))
                .toList();
        assertThat(titles).contains("Permission denied", "Invalid token");
        assertThat(keys("words/zh-server.js")).containsAll(titles);
    }

    @Test
    void everyAlertMetricHasALabel() throws IOException {
        String page = Files.readString(CONSOLE.resolve("pages/alerts.js"));
        for (AlertMetric metric : AlertMetric.values()) {
            String name = metric.name().toLowerCase(Locale.ROOT).replace('_', '-');
            assertThat(page).containsPattern("(?m)^  '?" + name + "'?: \\[phrase\\(");
        }
    }

    @Test
    void alertsAboutGroupsTopicsAndShardsAreTranslated() throws IOException {
        Reading.State healthy = new Reading.State(0, "");
        Reading failing = new Reading(
                "broker-a",
                Map.of("billing", new Reading.GroupLag(5, 60_000, "orders", 0, 90, "orders")),
                Map.of("billing", 3L),
                Map.of("orders", new Reading.Sent(1, 6_000, 6_000)),
                healthy,
                healthy);
        RuleEvaluator evaluator = new RuleEvaluator();
        evaluator.update(0, List.of(Reading.unknown("broker-a")));
        evaluator.update(1, List.of(failing.asUnreachable()));
        List<String> texts = Stream.of(AlertMetric.values())
                .map(metric -> new AlertRule("any", metric, 0, List.of(), List.of(), 0, 60_000, List.of(), true))
                .flatMap(rule -> evaluator.evaluate(rule).stream())
                .map(RuleViolation::text)
                .toList();
        List<String> patterns = keys("words/zh-server.js").stream()
                .filter(key -> key.replaceAll(PLACEHOLDER, "").length() > 10) // not the general patterns
                .map(key -> Stream.of(key.split(PLACEHOLDER, -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".+")))
                .toList();
        assertThat(texts).hasSize(7).allMatch(text -> patterns.stream().anyMatch(text::matches));
    }

    @Test
    void noTranslatedTextWasRewordedInTheServer() throws IOException {
        String sources = sources("admin", "core/broker", "core/node", "integrations/alert", "protocols/http")
                .replaceAll("\"\\s*\\+\\s*\"", "");
        assertThat(sources).contains(".verb() + \" dead letters of \"");
        String texts = sources + withVerbs("dlq %1$s, %1$s dead letters of ").toList();
        assertThat(keys("words/zh-server.js").stream()
                        .flatMap(key -> Stream.of(key.split(PLACEHOLDER, -1)))
                        .filter(fragment -> !texts.contains(fragment)))
                .isEmpty();
    }

    private static Stream<String> withVerbs(String format) {
        return Stream.of(DeadLetterAdmin.Action.values()).map(action -> format.formatted(action.verb()));
    }

    private static List<String> keys(String file) throws IOException {
        return KEY.matcher(Files.readString(CONSOLE.resolve(file)))
                .results()
                .map(key -> key.group(1).replace("\\'", "'"))
                .toList();
    }

    private static String sources(String... modules) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String module : modules) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    text.append(Files.readString(file));
                }
            }
        }
        return text.toString();
    }
}
