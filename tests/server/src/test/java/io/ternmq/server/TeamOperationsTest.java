package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.ternmq.Credentials;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker;
import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AdminOperation;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.Grant;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageTrace;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.MissedTicks;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.Name;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.Role;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TransactionAdmin;
import io.ternmq.admin.common.DeadLetterTriage;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.cli.rest.RestConnection;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two teams have every grant on their own prefix. One of them calls every admin operation, first on the other's things
 * and then on its own. The operations come from {@link AdminOperation#all}, so a new one is covered by itself.
 */
class TeamOperationsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** The prefix of the other team's names, and part of its messages. */
    private static final String OTHER = "payroll";

    private static final Set<String> TEAM_AREAS = Set.of(
            "topics",
            "groups",
            "members",
            "offsets",
            "messages",
            "deadLetters",
            "jobs",
            "timers",
            "transactions",
            "schedules");

    /** The last reads an internal topic, and the others are steps of other operations. */
    private static final Set<String> FOR_OPERATORS = Set.of(
            "deadLetters.startResend",
            "deadLetters.resendAt",
            "offsets.blockedKeysIn",
            "offsets.inFlightIn",
            "timers.topicOf",
            "transactions.listOf",
            "transactions.resume");

    private record Team(
            String name,
            String messageId,
            String deadLetterId,
            String timer,
            long job,
            long transaction,
            String shard) {
        String topic() {
            return name + "-orders";
        }

        String group() {
            return name + "-billing";
        }
    }

    @TempDir
    private Path folder;

    private HttpApi http;
    private ServerAdmin operator;

    @Test
    void onAServerATeamOperatesItsOwnThingsAndNoOthers() throws Exception {
        int port = NodePorts.find(1).get(0);
        try (ServerFixture fixture = ServerFixture.start(
                        folder,
                        "server.shards=2",
                        "flush.mode=async",
                        "broker.port=" + port,
                        "grpc.port=" + (port - 1),
                        "http.port=" + (port - 3));
                TernMQ queue = open("tern://" + fixture.address())) {
            check(fixture.server().httpPorts().get(0), queue);
        }
    }

    @Test
    @Tag("slow")
    void inADatabaseATeamOperatesItsOwnThingsAndNoOthers() throws Exception {
        try (var servers = new DatabaseServers(DatabaseServer.shared(DatabaseKind.POSTGRESQL), folder)) {
            int port = servers.start().httpPorts().get(0);
            try (TernMQ queue = open(servers.url())) {
                check(port, queue);
            }
        }
    }

    @Test
    void aTeamIsRejectedAtEachOfItsOwnLimitsAndTheOperatorSeesIt() throws Exception {
        try (ServerFixture fixture = ServerFixture.start(folder, "flush.mode=async");
                TernMQ queue = open("tern://" + fixture.address())) {
            int port = fixture.server().httpPorts().get(0);
            http = new HttpApi(port, "");
            operator = connect(port, null);
            http.text("PUT", "topics/shop-slow", "{\"partitions\": 1}");
            int letterCount = 100; // at one a second, a job lasts long enough
            queue.send(Collections.nCopies(letterCount, Message.to("shop-slow").body("letter")));
            try (Receiver receiver = queue.receiver("shop-slow", "shop-slow")
                    .startAt(StartAt.EARLIEST)
                    .open()) {
                for (int left = letterCount; left > 0; ) {
                    List<Lease> leases = receiver.receive(32, PATIENCE);
                    assertThat(leases).isNotEmpty().allSatisfy(Lease::deadLetter);
                    left -= leases.size();
                }
            }
            operator.accounts().put("ada", user(Role.ADMIN), AccountAdmin.Mode.CREATE);
            operator = connect(port, "ada");
            List<Grant> grants = List.of(
                    Grant.parse("topic:shop-*=send,receive,manage"), Grant.parse("group:shop-*=receive,manage"));
            operator.accounts()
                    .put(
                            "shop",
                            new AccountChange(null, null, "the-secret-of-all", null, grants),
                            AccountAdmin.Mode.CREATE);
            ServerAdmin team = connect(port, "shop");
            var browser = new HttpApi(
                    port, team.accounts().createToken("shop", "", null).token());

            assertRejectedAt(LimitKind.USER_TOKENS, i -> team.accounts().createToken("shop", "", null));
            assertRejectedAt(LimitKind.USER_SCHEDULES, i -> team.schedules().put(schedule("s" + i, "shop-slow", "")));
            assertRejectedAt(
                    LimitKind.USER_JOBS,
                    i -> team.deadLetters().startRetry("shop-slow", new DeadLetterAdmin.Redrive(null, 1, null)));
            assertRejectedAt(LimitKind.USER_EVENT_STREAMS, i -> {
                var request =
                        browser.request("GET", "events?tail=shop-slow", "").build();
                if (browser.client()
                                .sendAsync(request, HttpResponse.BodyHandlers.ofInputStream())
                                .join()
                                .statusCode()
                        == 429) {
                    throw AdminException.invalid("too many streams");
                }
            });
        }
    }

    @Test
    void anApplicationCountsTheDelayedMessagesOfItsTopic() throws Exception {
        try (ServerFixture fixture = ServerFixture.start(folder, "flush.mode=async")) {
            int port = fixture.server().httpPorts().get(0);
            connect(port, null).accounts().put("ada", user(Role.ADMIN), AccountAdmin.Mode.CREATE);
            String secret = "0123456789abcdef0123456789abcdef";
            List<Grant> grants = List.of(Grant.parse("topic:shop-*=send,receive"));
            connect(port, "ada")
                    .accounts()
                    .put("shop", new AccountChange(null, null, null, secret, grants), AccountAdmin.Mode.CREATE);

            try (TernMQ queue = TernMQ.at("tern://" + fixture.address())
                    .credentials(new Credentials("shop", secret))
                    .open()) {
                queue.send(Message.to("shop-orders").delay(Duration.ofHours(1)));

                assertThat(queue.admin().topic("shop-orders").orElseThrow().waiting())
                        .isEqualTo(1);
            }
        }
    }

    @Test
    void fairKeysAreShownOnlyToAUserWhoMayReadAllTopicsOfTheGroup() throws Exception {
        try (ServerFixture fixture = ServerFixture.start(folder, "flush.mode=async")) {
            try (TernMQ queue = open("tern://" + fixture.address())) {
                for (String topic : List.of("shop-orders", OTHER)) {
                    queue.admin().configureGroup("of-" + topic, group -> group.fairBy("tenant"));
                    queue.send(Message.to(topic).property("tenant", "acme"));
                    assertThat(queue.receiver("of-" + topic, topic).open().receive(1, PATIENCE, PATIENCE))
                            .hasSize(1);
                }
            }
            int port = fixture.server().httpPorts().get(0);
            connect(port, null).accounts().put("ada", user(Role.ADMIN), AccountAdmin.Mode.CREATE);
            List<Grant> grants = List.of(Grant.parse("topic:shop-*=receive"), Grant.parse("group:of-*=receive,manage"));
            connect(port, "ada")
                    .accounts()
                    .put(
                            "shop",
                            new AccountChange(null, null, "the-secret-of-all", null, grants),
                            AccountAdmin.Mode.CREATE);
            ServerAdmin team = connect(port, "shop");

            assertThat(team.offsets().fairKeys("of-shop-orders", 10)).hasSize(1);
            assertThatThrownBy(() -> team.offsets().fairKeys("of-" + OTHER, 10)).hasMessageContaining("all its topics");
        }
    }

    private void assertRejectedAt(LimitKind limit, IntConsumer addOne) {
        assertThatThrownBy(() -> IntStream.rangeClosed(0, limit.max()).forEach(addOne))
                .as(limit.code())
                .isInstanceOf(AdminException.class);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(operator.monitor().problems())
                        .extracting(HealthProblem::subject)
                        .contains(limit.code()));
    }

    private void check(int port, TernMQ queue) throws Exception {
        http = new HttpApi(port, "");
        operator = connect(port, null);
        Team other = fill(OTHER, queue);
        Team shop = fill("shop", queue);
        deadLetter(queue, "shop-shared", "news", "headline");
        deadLetter(queue, "shop-shared", "shop-orders", "a pen");
        deadLetter(queue, "shop-shared", OTHER + "-orders", OTHER + " bonus");
        operator.accounts().put("ada", user(Role.ADMIN), AccountAdmin.Mode.CREATE);
        operator = connect(port, "ada");
        operator.accounts()
                .put(
                        "shop",
                        user(
                                Role.APPLICATION,
                                "topic:shop-*=send,receive,manage",
                                "group:shop-*=receive,manage",
                                "topic:news=receive"),
                        AccountAdmin.Mode.CREATE);
        ServerAdmin team = connect(port, "shop");

        // A dead letter is listed before its group's offset has passed it. Only the bonus then remains.
        await().atMost(PATIENCE)
                .until(() -> operator.groups().get(other.group()).lagMessages() == 1);
        String before = state(other);
        for (AdminOperation operation : operations()) {
            for (boolean mixesInOwnGroup : List.of(false, true)) {
                Object outcome = call(team, operation, other, mixesInOwnGroup ? "shop-idle" : other.group());
                if (!(outcome instanceof AdminException) && !mixesInOwnGroup) {
                    // The sample definitions name nothing of the other team. TeamDefinitionsTest has some that do.
                    assertThat(operation.isRead() || operation.name().matches("(accounts|definitions)\\..*"))
                            .as("%s is rejected", operation.name())
                            .isTrue();
                }
                assertThat(outcome instanceof AdminException ? "" : text(outcome))
                        .as(operation.name())
                        .doesNotContain(OTHER);
            }
        }
        assertThat(team.definitions().announce("ada", "platform", "one", "forged"))
                .containsExactly("forged");
        assertThat(operator.definitions().announce("", "platform", "two", "real"))
                .containsExactly("real");
        seesItsOwn(team, shop);
        resendsOnlyWhatItsGrantsCover(team);
        List<String> denied = new ArrayList<>();
        for (AdminOperation operation : operations()) {
            Object outcome = call(team, operation, shop, shop.group());
            assertThat(text(outcome)).as(operation.name()).doesNotContain(OTHER);
            if (outcome instanceof AdminException rejection
                    && TEAM_AREAS.contains(operation.area().getName())
                    && !FOR_OPERATORS.contains(operation.name())) {
                if (rejection.kind() == AdminException.Kind.FORBIDDEN
                        || rejection.code().equals(AdminException.INTERNAL_ERROR)) {
                    denied.add(operation.name() + ": " + rejection.detail());
                }
            }
        }
        assertThat(denied).isEmpty();
        assertThat(state(other)).isEqualTo(before);
        assertThat(team.timers().counts()).isEmpty();
        assertThat(team.transactions().list(10)).isEmpty();
        assertThat(team.schedules().list()).isEmpty();
    }

    private void seesItsOwn(ServerAdmin team, Team shop) {
        assertThat(team.messages().trace(shop.topic(), shop.messageId()).groups())
                .extracting(MessageTrace.GroupTrace::group)
                .containsExactly("shop-billing", "shop-shared");
        assertThat(team.messages().search("k", 10, 100))
                .extracting(MessageView::topic)
                .containsOnly(shop.topic(), "news");
        assertThat(team.timers().next("", "", 10).messages())
                .extracting(TimerAdmin.TimedMessage::handle)
                .containsExactly(shop.timer());
        assertThat(team.transactions().list(10))
                .extracting(TransactionAdmin.Transaction::topic)
                .containsExactly(shop.topic());
        assertThat(team.schedules().list())
                .extracting(status -> status.schedule().name())
                .containsExactly("shop");
        assertThat(team.jobs().list()).extracting(JobAdmin.Job::id).containsExactly(shop.job());
        assertThat(team.monitor().attention())
                .extracting(MonitorAdmin.Attention::group)
                .contains(shop.group());
        assertThat(team.monitor().problems()).extracting(HealthProblem::subject).contains(shop.group());
        assertThat(team.monitor().health().problems())
                .extracting(HealthProblem::subject)
                .doesNotContain(OTHER + "-billing");
        assertThat(text(team.monitor().problems())).contains("a pen failed").doesNotContain(OTHER);
        assertThat(team.monitor().stats().timedMessages()).isOne();

        var takeover = schedule(OTHER, shop.topic(), "shop");
        assertThat(catchThrowableOfType(
                                AdminException.class, () -> team.schedules().put(takeover))
                        .kind())
                .isEqualTo(AdminException.Kind.FORBIDDEN);
    }

    /** The group has a dead letter that the team may not read, one that it may only read, and one of its own topic. */
    private void resendsOnlyWhatItsGrantsCover(ServerAdmin team) {
        var all = new DeadLetterAdmin.Redrive(null, 1_000, null);
        DeadLetterAdmin letters = team.deadLetters();
        for (DeadLetterAdmin.DeadLetter letter : letters("shop-shared")) {
            if (!"shop-orders".equals(letter.originTopic())) {
                String id = letter.message().offsetId();
                assertThatThrownBy(() -> letters.redrive("shop-shared", id, MessageAdmin.Edit.NONE))
                        .isInstanceOf(AdminException.class);
                var batch = new DeadLetterAdmin.Batch(List.of(letter.message().offset()));
                assertThat(team.shard(shardOf(letter.message())).deadLetters().redriveAt("shop-shared", batch))
                        .singleElement()
                        .satisfies(outcome -> assertThat(outcome.problem()).contains("not one that you may"));
            }
        }
        var plan =
                DeadLetterTriage.plan(letters, "shop-shared", null, DeadLetterAdmin.Selection.ALL, null, count -> {});
        assertThat(plan.causes()).extracting("topic").containsExactlyInAnyOrder("shop-orders", "news");
        var discard = DeadLetterAdmin.Resolution.of(DeadLetterAdmin.Action.DISCARD, null);
        var hidden = DeadLetterAdmin.Selection.ALL.inTopics(List.of(OTHER + "-orders"));
        assertThat(letters.resolve(
                                "shop-shared",
                                discard,
                                hidden,
                                DeadLetterTriage.parseBounds(DeadLetterTriage.bounds(plan.spans())),
                                10)
                        .resolved())
                .isEmpty();
        for (DeadLetterAdmin.DeadLetter letter : letters("shop-shared")) {
            if ((OTHER + "-orders").equals(letter.originTopic())) {
                MessageView message = letter.message();
                var forged = new DeadLetterAdmin.Letter(
                        message.offset(), message.offsetId(), "x", "shop-orders", MessageAdmin.Edit.NONE);
                assertThat(team.shard(shardOf(message))
                                .deadLetters()
                                .resolveEach(
                                        "shop-shared", discard, new DeadLetterAdmin.Letters(List.of(forged), false))
                                .failures())
                        .singleElement()
                        .satisfies(failure -> assertThat(failure.problem()).contains("not one that you may"));
            }
        }
        assertThatThrownBy(() -> plan.start(
                        letters, DeadLetterAdmin.Resolution.of(DeadLetterAdmin.Action.REDRIVE, "news"), 1_000))
                .hasMessageContaining("may not send");
        finish(team, letters.startRedrive("shop-shared", all));
        assertThat(left("shop-shared")).containsExactlyInAnyOrder(OTHER + "-orders", "news");
        finish(team, letters.startRetry("shop-shared", all));
        assertThat(left("shop-shared")).containsExactly(OTHER + "-orders");
    }

    private static void finish(ServerAdmin team, JobAdmin.Job job) {
        await().atMost(PATIENCE).until(() -> team.jobs().get(job.id()).state() == JobAdmin.State.DONE);
        assertThat(text(team.jobs().outcomes(job.id()))).doesNotContain(OTHER);
    }

    private List<String> left(String group) {
        return letters(group).stream()
                .filter(letter -> !letter.isRedriven())
                .map(DeadLetterAdmin.DeadLetter::originTopic)
                .toList();
    }

    private List<DeadLetterAdmin.DeadLetter> letters(String group) {
        return AdminException.ifFound(() -> operator.deadLetters()
                        .list(group, true, MessageQuery.Filter.ALL, Page.Request.first(10), 100)
                        .items())
                .orElse(List.of());
    }

    private String shardOf(MessageView message) {
        return Objects.requireNonNullElse(message.broker(), operator.shards().get(0));
    }

    /** Reads come first, and deletions last, so that most operations find their subject. */
    private static List<AdminOperation> operations() {
        return AdminOperation.all().stream()
                .filter(operation -> !operation.name().equals("accounts.endSession"))
                .sorted(Comparator.comparing((AdminOperation operation) ->
                                operation.name().matches(".*\\.(delete|deleteWithin|remove|purge.*)"))
                        .thenComparing(operation -> !operation.isRead())
                        .thenComparing(AdminOperation::name))
                .toList();
    }

    /** Returns the result or the rejection. An operation on a partition or a transaction goes to its shard. */
    private static Object call(ServerAdmin caller, AdminOperation operation, Team target, String group)
            throws Exception {
        List<Object> arguments = new ArrayList<>();
        try {
            for (Parameter parameter : operation.method().getParameters()) {
                arguments.add(argument(operation, parameter, target, arguments.isEmpty() ? group : target.group()));
            }
        } catch (InvocationTargetException noValidSample) {
            assertThat(TEAM_AREAS).doesNotContain(operation.area().getName());
            assertThat(operation.requiredRole()).as(operation.name()).isNotEqualTo(Role.APPLICATION);
            return AdminException.invalid("not called, since it needs a role");
        }
        var call = new AdminCall(operation, arguments);
        try {
            return Optional.ofNullable(call.applyTo(caller));
        } catch (AdminException rejection) {
            if (!rejection.detail().startsWith("broker: missing")) {
                return rejection;
            }
        }
        try {
            return Optional.ofNullable(call.applyTo(caller.shard(target.shard())));
        } catch (AdminException rejection) {
            return rejection;
        }
    }

    private static Object argument(AdminOperation operation, Parameter parameter, Team target, String group)
            throws Exception {
        String area = operation.area().getName();
        Name name = parameter.getAnnotation(Name.class);
        Class<?> type = parameter.getType();
        if (type == String.class && name != null) {
            return name.value() == Name.Of.GROUP ? group : target.topic();
        } else if (type == String.class) {
            return switch (area) {
                case "deadLetters" -> target.deadLetterId();
                case "timers" -> operation.name().matches("timers.(next|get)") ? "" : target.timer();
                case "messages", "members" -> operation.name().equals("messages.tail") ? "" : target.messageId();
                case "definitions" -> "x"; // an announcement returns the revision that it was given
                default -> target.name();
            };
        } else if (type == long.class && (area.equals("jobs") || area.equals("transactions"))) {
            return area.equals("jobs") ? target.job() : target.transaction();
        } else if (type == List.class && area.equals("topics")) {
            return parameter.getParameterizedType().getTypeName().contains("Long") ? List.of(0L) : List.of(0);
        }
        return sample(type, target, group);
    }

    private static Object sample(Class<?> type, Team target, String group) throws Exception {
        List<Object> samples = List.of(
                "x",
                List.of(),
                Set.of(),
                Map.of(),
                new byte[0],
                Duration.ofHours(1),
                Instant.now().plus(Duration.ofDays(2)),
                Page.Request.first(100),
                MessageQuery.Filter.ALL,
                MessageAdmin.Edit.NONE,
                TopicAdmin.Change.NONE,
                GroupAdmin.Change.NONE,
                new TopicAdmin.Selection("", true),
                new TopicAdmin.Settings(target.topic(), 1, 1, 6, false, Map.of()),
                new GroupAdmin.Settings(group, true, true, false, 1, 0, true, Map.of(), GroupAdmin.Backoff.CLASSIC),
                new MessageQuery(target.topic(), null, false, null, null, null, MessageQuery.Filter.ALL, 100),
                new OffsetAdmin.Target(target.topic(), null, OffsetAdmin.Edge.EARLIEST, null, null),
                new DeadLetterAdmin.Redrive(null, 1_000, null),
                new DeadLetterAdmin.Batch(List.of(0L)),
                DeadLetterAdmin.Selection.ALL,
                DeadLetterAdmin.Resolution.of(DeadLetterAdmin.Action.RETRY, null),
                new DeadLetterAdmin.Letters(
                        List.of(new DeadLetterAdmin.Letter(
                                0, target.deadLetterId(), "x", target.topic(), MessageAdmin.Edit.NONE)),
                        false),
                new DeadLetterAdmin.Scope(true, List.of(target.topic())),
                schedule(target.name(), target.topic(), "forged"),
                Grant.parse("topic:*=receive"));
        Optional<Object> known = samples.stream().filter(type::isInstance).findFirst();
        if (known.isPresent()) {
            return known.get();
        } else if (type.isEnum()) {
            return type.getEnumConstants()[0];
        } else if (!type.isRecord()) {
            return Map.of("int", 1, "Integer", 1, "long", 1L, "Long", 1L, "double", 1.0, "Double", 1.0)
                    .entrySet()
                    .stream()
                    .filter(number -> number.getKey().equals(type.getSimpleName()))
                    .<Object>map(Map.Entry::getValue)
                    .findFirst()
                    .orElse(false);
        }
        Class<?>[] types = Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class[]::new);
        List<Object> values = new ArrayList<>();
        for (Class<?> component : types) {
            values.add(sample(component, target, group));
        }
        return type.getDeclaredConstructor(types).newInstance(values.toArray());
    }

    private static String text(Object outcome) {
        return String.valueOf(outcome);
    }

    private String state(Team team) {
        return text(List.of(
                operator.topics().settings(team.topic()),
                operator.topics().get(team.topic()).messages(),
                operator.groups().settings(team.group()),
                operator.groups().get(team.group()).lagMessages(),
                left(team.group()),
                operator.timers().next(team.topic(), "", 10).messages().stream()
                        .map(TimerAdmin.TimedMessage::deliverAt)
                        .toList(),
                operator.transactions().list(10).stream()
                        .filter(half -> team.topic().equals(half.topic()))
                        .count(),
                operator.schedules().get(team.name()).schedule().topic(),
                operator.schedules().get(team.name()).next()));
    }

    private Team fill(String name, TernMQ queue) throws Exception {
        String topic = name + "-orders";
        String group = name + "-billing";
        MessageView dead = deadLetter(queue, group, topic, name + " order");
        http.text("PUT", "groups/" + name + "-idle", "");
        http.text("POST", "topics/" + topic + "/messages?delay=1h", "{\"body\": \"later\"}");
        var _ = queue.prepare(Message.to(topic).body(name + " undecided"));
        operator.schedules().put(schedule(name, topic, name));
        JobAdmin.Job job =
                operator.deadLetters().startRetry(group, new DeadLetterAdmin.Redrive(List.of("missing"), 1_000, null));
        TransactionAdmin.Transaction half = operator.transactions().list(10).stream()
                .filter(each -> topic.equals(each.topic()))
                .findFirst()
                .orElseThrow();
        return new Team(
                name,
                dead.id(),
                dead.offsetId(),
                operator.timers().next(topic, "", 1).messages().get(0).handle(),
                job.id(),
                half.id(),
                shardOf(half.message()));
    }

    private MessageView deadLetter(TernMQ queue, String group, String topic, String body) throws Exception {
        http.text("PUT", "topics/" + topic, "{\"partitions\": 2}");
        http.text("PUT", "groups/" + group, "{\"retriesMax\": 0}");
        http.text("POST", "groups/" + group + "/reset", "{\"topic\": \"" + topic + "\", \"to\": \"latest\"}");
        int before = letters(group).size();
        http.text("POST", "topics/" + topic + "/messages", "{\"key\": \"k\", \"body\": \"" + body + "\"}");
        var failing = queue.consumer(group)
                .retry(Retry.every(Duration.ofSeconds(1)).attempts(1))
                .on(topic, message -> {
                    throw new IllegalStateException(message.text() + " failed");
                })
                .start();
        try (failing) {
            return await().atMost(PATIENCE)
                    .until(() -> letters(group), all -> all.size() > before)
                    .get(0)
                    .message();
        }
    }

    private static ScheduleAdmin.Schedule schedule(String name, String topic, String body) {
        return new ScheduleAdmin.Schedule(
                name,
                null,
                Duration.ofDays(1).toMillis(),
                System.currentTimeMillis() + Duration.ofDays(1).toMillis(),
                MissedTicks.NONE,
                null,
                topic,
                Map.of(),
                body.getBytes(StandardCharsets.UTF_8));
    }

    private static AccountChange user(Role role, String... grants) {
        return new AccountChange(
                role,
                null,
                null,
                "the-secret-of-all",
                Stream.of(grants).map(Grant::parse).toList());
    }

    private static ServerAdmin connect(int port, String user) {
        return new RestConnection(
                        "http://127.0.0.1:" + port,
                        "",
                        Optional.ofNullable(user).map(name -> new Credentials(name, "the-secret-of-all")),
                        Optional.empty(),
                        PATIENCE)
                .admin();
    }

    private static TernMQ open(String address) {
        return TernMQ.at(address)
                .transactions("producers", prepared -> TransactionChecker.Decision.UNKNOWN)
                .open();
    }
}
