package io.ternmq.server.problem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.Credentials;
import io.ternmq.Health;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.server.HttpApi;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.cli.CommandRun;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.awaitility.core.ThrowingRunnable;

/**
 * Checks that every view of a running server shows the same problems. {@code /api/v1/problems} is the reference. The
 * other views must agree with it on all warnings and critical problems, and on the notices that a test asks about.
 */
final class ProblemViews {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*)\"");

    private final String address;
    private final Callable<String> log;
    private HttpApi http;
    private Path credentials;
    private Webhook webhook;

    /** What identifies a problem in every view. */
    record Entry(String kind, String severity, String node, String subject) {
        Entry {
            severity = severity.toLowerCase(Locale.ROOT);
        }

        static Entry of(JsonNode problem) {
            return new Entry(
                    problem.get("kind").asText(),
                    problem.get("severity").asText(),
                    problem.get("node").asText(),
                    problem.get("subject").asText());
        }

        boolean isNotice() {
            return severity.equals("notice");
        }
    }

    /**
     * @param address of the Java API: a server's, or a database's
     * @param log returns the log output so far; null if the log is not to be checked
     */
    ProblemViews(String address, int httpPort, Callable<String> log) {
        this.address = address;
        this.http = new HttpApi(httpPort, "");
        this.log = log;
    }

    static ProblemViews of(ServerFixture server, ProblemLines lines) {
        return new ProblemViews(
                "tern://" + server.address(), server.server().httpPorts().get(0), lines::text);
    }

    /** Adds a webhook as a channel, without a rule, and checks its notifications from now on. */
    ProblemViews notifying(Webhook receiver) {
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            if (!http.text("GET", "alerts/channels", "").contains("\"on-call\"")) {
                http.text("PUT", "alerts/channels/on-call", receiver.channel());
            }
        });
        webhook = receiver;
        return this;
    }

    /** @param file the credentials for the protocols other than HTTP; null for none */
    ProblemViews loggedIn(String token, Path file) {
        http = new HttpApi(http.client(), http.port(), token);
        credentials = file;
        return this;
    }

    HttpApi http() {
        return http;
    }

    /** Waits until every view shows these kinds, and returns their problems from {@code /api/v1/problems}. */
    List<JsonNode> awaitBegin(ProblemKind... kinds) throws Exception {
        var check = new Check(List.of(kinds), true);
        check.awaitViews();
        return awaitNotified(check);
    }

    /** Like {@link #awaitBegin}, for a problem that keeps the clients of the other protocols from seeing it. */
    List<JsonNode> awaitBeginOverHttp(ProblemKind kind) throws Exception {
        var check = new Check(List.of(kind), true);
        check.awaitHttpViews(true);
        return awaitNotified(check);
    }

    private List<JsonNode> awaitNotified(Check check) throws Exception {
        List<JsonNode> problems = check.reference().stream()
                .filter(problem -> check.isAskedFor(Entry.of(problem)))
                .toList();
        if (webhook != null) {
            webhook.awaitFiring(problems.stream().map(Entry::of).toList());
        }
        return problems;
    }

    /** Waits until no view shows these kinds, and their alerts are resolved. */
    void awaitEnd(ProblemKind... kinds) throws Exception {
        new Check(List.of(kinds), false).awaitViews();
        if (webhook != null) {
            webhook.awaitResolved(kinds);
        }
    }

    /** Runs a command, which must succeed, and returns its output. */
    String tern(String commandLine) {
        var tern = new CommandRun();
        assertThat(run(tern, commandLine, needsHttp())).as(tern::err).isZero();
        return tern.out();
    }

    /** A server that other machines can reach, and that has no users, is administered only over HTTP. */
    private boolean needsHttp() {
        return credentials == null && !http.token().isEmpty();
    }

    int run(CommandRun tern, String commandLine, boolean overHttp) {
        List<String> words = new ArrayList<>(List.of(commandLine.split(" ", -1)));
        words.addAll(List.of("--timeout", "30s", "--connect", overHttp ? "http://127.0.0.1:" + http.port() : address));
        if (overHttp && !http.token().isEmpty()) {
            words.addAll(List.of("--token", http.token()));
        } else if (!overHttp && credentials != null) {
            words.addAll(List.of("--credentials", credentials.toString()));
        }
        return tern.run(words.toArray(String[]::new));
    }

    private TernMQ open() throws IOException {
        TernMQBuilder client = PatientClient.at(address);
        if (credentials == null) {
            return client.open();
        }
        var saved = new Properties();
        try (var reader = Files.newBufferedReader(credentials)) {
            saved.load(reader);
        }
        return client.credentials(new Credentials(saved.getProperty("user"), saved.getProperty("secret")))
                .open();
    }

    private static List<JsonNode> items(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false).toList();
    }

    /** The measured values in a text change between two requests. */
    private static String withoutNumbers(String text) {
        return text.replaceAll("\\d+(\\.\\d+)?", "N");
    }

    private static String line(JsonNode problem) {
        String node = problem.get("node").asText();
        String remedy = problem.get("remedy").asText();
        return withoutNumbers((node.isEmpty() ? "" : node + ": ")
                + problem.get("detail").asText()
                + (remedy.isEmpty() ? "" : "; " + remedy));
    }

    private final class Check {
        private final List<String> codes;
        private final boolean arePresent;

        Check(List<ProblemKind> kinds, boolean arePresent) {
            this.codes = kinds.stream().map(ProblemKind::code).toList();
            this.arePresent = arePresent;
        }

        void awaitHttpViews(boolean isDoctorOverHttp) {
            awaitView("/api/v1/problems", this::reference);
            awaitView("/api/v1/health", this::restHealth);
            awaitView("/api/v1/attention", this::attention);
            awaitView("/metrics", this::metrics);
            awaitView("tern health over HTTP", () -> healthCommand(true));
            awaitView("tern doctor", () -> doctor(isDoctorOverHttp));
            if (log != null) {
                awaitView("the log", this::logLines);
            }
        }

        void awaitViews() throws IOException {
            awaitHttpViews(needsHttp());
            awaitView("tern health", () -> healthCommand(false));
            try (TernMQ mq = open()) {
                awaitView("Admin.health", () -> adminHealth(mq));
                awaitView("Admin.problems", () -> adminProblems(mq));
            }
        }

        private void awaitView(String name, ThrowingRunnable view) {
            await(name + (arePresent ? " with " : " without ") + codes)
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofSeconds(1))
                    .atMost(PATIENCE)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(view);
        }

        List<JsonNode> reference() throws Exception {
            List<JsonNode> problems = items(http.get("problems").get("items"));
            List<Entry> entries = problems.stream().map(Entry::of).toList();
            List<String> kinds = entries.stream().map(Entry::kind).toList();
            if (arePresent) {
                assertThat(kinds).as("%s", problems).containsAll(codes);
            } else {
                assertThat(kinds).as("%s", problems).noneMatch(codes::contains);
            }
            assertThat(entries).doesNotHaveDuplicates();
            assertThat(entries.stream().map(Entry::severity).map(List.of("critical", "warning", "notice")::indexOf))
                    .isSorted();
            assertThat(problems).allSatisfy(problem -> {
                assertThat(problem.get("since").asText()).doesNotStartWith("1970");
                assertThat(problem.get("impact").asText()).isNotBlank();
            });
            return problems;
        }

        boolean isAskedFor(Entry entry) {
            return codes.contains(entry.kind());
        }

        /** Other notices depend on the machine, and {@code tern doctor} may cause one by measuring the disk. */
        private boolean isCompared(Entry entry) {
            return isAskedFor(entry) || !entry.isNotice();
        }

        private List<Entry> expected() throws Exception {
            return reference().stream().map(Entry::of).filter(this::isCompared).toList();
        }

        private void assertShows(Stream<Entry> shown) throws Exception {
            assertThat(shown.filter(this::isCompared)).containsExactlyInAnyOrderElementsOf(expected());
        }

        /** Returns whether the status is down. */
        private boolean assertHealth(String status, Stream<String> reasons) throws Exception {
            List<String> degrading = reference().stream()
                    .filter(problem -> problem.get("degrades").asBoolean())
                    .map(ProblemViews::line)
                    .toList();
            assertThat(reasons.map(ProblemViews::withoutNumbers)).containsExactlyInAnyOrderElementsOf(degrading);
            String atServer = JSON.readTree(http.send("GET", "health", "").body())
                    .get("status")
                    .asText();
            assertThat(status).isEqualToIgnoringCase(atServer);
            assertThat(atServer.equals("up")).as(atServer).isEqualTo(degrading.isEmpty());
            return atServer.equals("down");
        }

        private boolean assertHealth(JsonNode health) throws Exception {
            assertShows(items(health.get("problems")).stream().map(Entry::of));
            return assertHealth(
                    health.get("status").asText(),
                    items(health.get("reasons")).stream().map(JsonNode::asText));
        }

        private void restHealth() throws Exception {
            HttpResponse<String> response = http.send("GET", "health", "");
            assertThat(response.statusCode()).isEqualTo(assertHealth(JSON.readTree(response.body())) ? 503 : 200);
        }

        private void healthCommand(boolean overHttp) throws Exception {
            var tern = new CommandRun();
            int exitCode = run(tern, "health --json", overHttp);
            assertThat(tern.out()).as(tern::err).isNotBlank();
            assertThat(exitCode).isEqualTo(assertHealth(JSON.readTree(tern.out())) ? 1 : 0);
        }

        private void adminHealth(TernMQ mq) throws Exception {
            Health health = mq.admin().health();
            assertHealth(health.status().name(), health.reasons().stream());
        }

        private void adminProblems(TernMQ mq) throws Exception {
            assertShows(mq.admin().problems().stream()
                    .map(each -> new Entry(each.kind(), each.severity().name(), each.node(), each.subject())));
        }

        /** This view has no kinds of its own. It names the group, or has the problem's text. */
        private void attention() throws Exception {
            List<JsonNode> issues = items(http.get("attention").get("items"));
            assertThat(issues)
                    .zipSatisfy(
                            reference().stream()
                                    .filter(problem -> !Entry.of(problem).isNotice())
                                    .limit(MonitorAdmin.ISSUES_MAX)
                                    .toList(),
                            (issue, problem) -> {
                                if (issue.get("kind").asText().equals("server")) {
                                    assertThat(withoutNumbers(
                                                    issue.get("detail").asText()))
                                            .isEqualTo(line(problem));
                                } else {
                                    assertThat(issue.path("group").asText(""))
                                            .isEqualTo(problem.get("subject").asText());
                                }
                            });
        }

        private void metrics() throws Exception {
            String text = http.text("GET", "/metrics", "");
            List<Entry> shown = text.lines()
                    .filter(line -> line.startsWith("ternmq_problem{"))
                    .map(line -> new Entry(
                            label(line, "kind"),
                            label(line, "severity"),
                            label(line, "on_node"),
                            label(line, "subject")))
                    .toList();
            assertShows(shown.stream());
            assertThat(text.lines().filter(line -> line.startsWith("ternmq_problems{")))
                    .hasSize(3)
                    .allSatisfy(line -> assertThat(Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                            .isEqualTo((double) shown.stream()
                                    .filter(entry -> entry.severity().equals(label(line, "severity")))
                                    .count()));
        }

        private static String label(String line, String name) {
            Matcher label = LABEL.matcher(line);
            while (label.find()) {
                if (label.group(1).equals(name)) {
                    return label.group(2);
                }
            }
            return "";
        }

        private void doctor(boolean overHttp) throws Exception {
            var tern = new CommandRun();
            int exitCode = run(tern, "doctor --json", overHttp);
            List<JsonNode> findings = items(JSON.readTree(tern.out()));
            List<String> shown = new ArrayList<>();
            for (JsonNode finding : findings) {
                String code = finding.get("problem").asText();
                if (!code.isEmpty() && (codes.contains(code) || !isNotice(code))) {
                    shown.add(finding.get("level").asText() + " " + code + " "
                            + finding.get("node").asText());
                }
            }
            assertThat(shown)
                    .as(tern::out)
                    .containsExactlyInAnyOrderElementsOf(expected().stream()
                            .map(entry -> (entry.severity().equals("critical") ? "FAIL " : "WARN ") + entry.kind() + " "
                                    + entry.node())
                            .toList());
            boolean hasFailure = findings.stream()
                    .anyMatch(each -> each.get("level").asText().equals("FAIL"));
            assertThat(exitCode).isEqualTo(hasFailure ? 1 : 0);
        }

        private static boolean isNotice(String code) {
            return Webhook.kind(code).severity() == HealthProblem.Level.NOTICE;
        }

        private void logLines() throws Exception {
            String text = log.call();
            for (String code : codes) {
                long open = count(text, "Problem " + code + " began: ") - count(text, "Problem " + code + " ended");
                assertThat(Long.signum(open)).as("%s in %s", code, text).isEqualTo(arePresent ? 1 : 0);
            }
        }

        private static long count(String text, String part) {
            return text.lines().filter(line -> line.contains(part)).count();
        }
    }
}
