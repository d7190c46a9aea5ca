package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.JobResult;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Reader;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.ReservedSend;
import io.ternmq.Schedule;
import io.ternmq.ScheduleStatus;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.client.json.JsonObject;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code tern copy} between all kinds of queue, and {@code tern pub --json}. */
class CopyCommandTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration LEASE = Duration.ofMinutes(5);
    private static final String ORDERS = "order.created";
    private static final AtomicInteger DATABASES = new AtomicInteger();

    private final CommandRun tern = new CommandRun();
    private final List<ServerFixture> servers = new ArrayList<>();

    @TempDir
    private Path directory;

    enum Kind {
        FILE,
        SERVER,
        SHARDS,
        POSTGRESQL,
        MARIADB,
        MYSQL
    }

    private String create(Kind kind) {
        Path data = directory.resolve("data-" + DATABASES.incrementAndGet());
        return switch (kind) {
            case FILE -> "file:" + data;
            case SERVER, SHARDS -> {
                var server = kind == Kind.SERVER ? ServerFixture.start(data) : startShards(data);
                servers.add(server);
                yield "tern://" + server.address();
            }
            default ->
                DatabaseServer.shared(DatabaseKind.valueOf(kind.name())).createDatabase("copy" + DATABASES.get());
        };
    }

    private static ServerFixture startShards(Path data) {
        try {
            int port = NodePorts.find(1).get(0);
            return ServerFixture.start(
                    data,
                    "server.shards=3",
                    "broker.port=" + port,
                    "grpc.port=" + (port - 1),
                    "http.port=" + (port - 3));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterEach
    void stopServers() {
        servers.forEach(ServerFixture::close);
    }

    private List<String> copy(int status, String from, String to, String... more) {
        String[] arguments = Stream.concat(Stream.of("copy", from, to, "--json", "--retry-for", "10s"), Stream.of(more))
                .toArray(String[]::new);
        assertThat(tern.run(arguments)).as(() -> tern.out() + tern.err()).isEqualTo(status);
        return tern.out()
                .lines()
                .map(JsonObject::read)
                .map(row -> String.join(
                        " ",
                        row.text("kind", ""),
                        row.text("name", ""),
                        row.text("source", ""),
                        row.text("target", "")))
                .toList();
    }

    @Test
    void aPendingJobKeepsItsKey() {
        String from = create(Kind.FILE);
        String to = create(Kind.FILE);
        try (TernMQ mq = TernMQ.open(from)) {
            mq.producer()
                    .timeout(PATIENCE)
                    .open()
                    .send(Message.to(ORDERS).key("own").replacing("42").delay(Duration.ofHours(1)));
        }

        copy(0, from, to);

        try (TernMQ mq = TernMQ.open(to)) {
            assertThat(mq.admin().delayed(ORDERS).next(2))
                    .flatMap(entry -> entry.message().keys())
                    .containsExactly("own");
            assertThat(mq.producer().timeout(PATIENCE).open().cancel(ORDERS, "42"))
                    .isEqualTo(JobResult.CANCELLED);
        }
    }

    private static void administer(TernMQ mq, Consumer<ServerAdmin> operations) {
        operations.accept(EngineMQ.engineOf(mq).serverAdmin());
    }

    /** Returns a topic's messages, in order within each partition. */
    static List<ReceivedMessage> all(TernMQ mq, String topic) {
        try (Reader reader = mq.reader(topic).open()) {
            return drain(reader);
        }
    }

    private static List<ReceivedMessage> drain(Reader reader) {
        List<ReceivedMessage> messages = new ArrayList<>();
        while (reader.lag().messages() > 0) {
            messages.addAll(reader.read(1_024, Duration.ofMillis(100)));
        }
        return messages;
    }

    private static List<Lease> receive(Receiver receiver, int count) {
        List<Lease> leases = new ArrayList<>();
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInSameThread().until(() -> {
            leases.addAll(receiver.receive(Math.min(32, count - leases.size()), LEASE, Duration.ofSeconds(1)));
            return leases.size() == count;
        });
        return leases;
    }

    private static String content(ReceivedMessage message) {
        Map<String, String> properties = new TreeMap<>(message.properties());
        properties.remove("COPIED_FROM");
        return List.of(
                        message.id(),
                        message.keys(),
                        message.tag(),
                        message.orderingGroup(),
                        message.priority(),
                        properties,
                        Arrays.hashCode(message.body()))
                .toString();
    }

    private static List<String> contents(List<ReceivedMessage> messages) {
        return messages.stream().map(CopyCommandTest::content).toList();
    }

    private static Message order(int number) {
        return Message.to(ORDERS)
                .key("customer " + number % 7)
                .tag("paid")
                .property("number", Integer.toString(number))
                .body(new byte[] {(byte) number, 0, (byte) 0xFF});
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL,SHARDS", "SHARDS,MYSQL", "MARIADB,FILE"})
    @Tag("short-form")
    void everythingArrives(Kind source, Kind target) {
        String from = create(source);
        String to = create(target);
        List<ReceivedMessage> orders;
        List<ReceivedMessage> unread;
        Instant due = Instant.now().plus(Duration.ofDays(30)).truncatedTo(ChronoUnit.SECONDS);
        try (TernMQ mq = PatientClient.open(from)) {
            mq.admin().putTopic(ORDERS, 4, Map.of("deduplication.window", "10m"));
            IntStream.range(0, 60).forEach(number -> mq.send(order(number)));
            try (Reader billing = mq.reader(ORDERS).group("billing").open()) {
                administer(
                        mq,
                        admin -> admin.groups().put("billing", new GroupAdmin.Change(null, null, null, 5, null, null)));
                var _ = billing.read(11, PATIENCE);
                billing.commit();
                unread = drain(billing);
            }
            orders = all(mq, ORDERS);
            mq.send(Message.to(ORDERS).key("late").body("x".repeat(10_000)).deliverAt(due));
            mq.recall(mq.send(Message.to(ORDERS).body("cancelled").deliverAt(due)));
            mq.admin()
                    .schedules()
                    .put(Schedule.every(
                            "report", Duration.ofDays(1), Message.to(ORDERS).body("all")));
            mq.admin().putTopic("jobs", 3, Map.of("message.type", "PRIORITY"));
            IntStream.of(0, 2, 1)
                    .forEach(priority ->
                            mq.send(Message.to("jobs").priority(priority).body("job")));
            failTwoMailsAndRetryOne(mq);
        }

        List<String> counts = copy(ExitStatus.OK, from, to);
        assertThat(counts)
                .contains(
                        "messages order.created 60 60",
                        "messages jobs 3 3",
                        "messages mail 3 3",
                        "delayed order.created 1 1",
                        "dead letters mailer 1 1",
                        "retries mailer 1 1",
                        "schedules  1 1");
        assertThat(tern.err()).contains("fell due during the cut-over");
        assertThat(copy(ExitStatus.OK, from, to)).as("a second run").isEqualTo(counts);

        try (TernMQ mq = PatientClient.open(to)) {
            List<ReceivedMessage> copied = all(mq, ORDERS);
            assertThat(byKey(copied)).isEqualTo(byKey(orders));
            try (Reader billing = mq.reader(ORDERS).group("billing").open()) {
                assertThat(contents(drain(billing))).containsExactlyInAnyOrderElementsOf(contents(unread));
            }
            for (int number = 0; number < 7; number++) {
                Message next = order(number);
                Partition partition = mq.send(next).partition();
                assertThat(copied)
                        .filteredOn(message -> message.keys().equals(next.keys()))
                        .extracting(ReceivedMessage::partition)
                        .containsOnly(partition);
            }
            assertThat(all(mq, "jobs"))
                    .hasSize(3)
                    .allMatch(job -> job.partition().id() == job.priority());
            assertThat(mq.admin().schedules().list())
                    .extracting(ScheduleStatus::name)
                    .containsExactly("report");
            administer(mq, admin -> {
                assertThat(admin.groups().get("billing").retriesMax()).isEqualTo(5);
                assertThat(admin.topics().get("order%2Ecreated").attributes()).containsKey("deduplication.window");
                assertThat(admin.timers().next("", "", 10).messages())
                        .singleElement()
                        .satisfies(timer -> {
                            assertThat(Duration.between(due, timer.deliverAt()).abs())
                                    .isLessThan(Duration.ofSeconds(5));
                            assertThat(timer.message().bodyBytes()).isEqualTo(10_000);
                        });
            });
            assertMailerGetsBothFailuresOnce(mq);
        }
    }

    static Stream<Arguments> allPairs() {
        return Stream.of(Kind.values())
                .flatMap(source -> Stream.of(Kind.values()).map(target -> Arguments.of(source, target)));
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("allPairs")
    void allPairsWork(Kind source, Kind target) {
        everythingArrives(source, target);
    }

    private static Map<List<String>, List<String>> byKey(List<ReceivedMessage> messages) {
        return messages.stream()
                .collect(Collectors.groupingBy(
                        ReceivedMessage::keys, Collectors.mapping(CopyCommandTest::content, Collectors.toList())));
    }

    private static void failTwoMailsAndRetryOne(TernMQ mq) {
        mq.admin().putTopic("mail", 1);
        Stream.of("sent", "retried", "dead")
                .forEach(id -> mq.send(Message.to("mail").id(id).body(id)));
        try (Receiver mailer = mq.receiver("mailer", "mail").open()) {
            for (Lease lease : receive(mailer, 3)) {
                if (lease.message().text().equals("sent")) {
                    lease.ack();
                } else {
                    lease.deadLetter();
                }
            }
        }
        administer(mq, admin -> admin.deadLetters().retry("mailer", "retried", MessageAdmin.Edit.NONE));
    }

    private static void assertMailerGetsBothFailuresOnce(TernMQ mq) {
        administer(mq, admin -> admin.deadLetters().retry("mailer", "dead", MessageAdmin.Edit.NONE));
        try (Receiver mailer = mq.receiver("mailer", "mail").open();
                Receiver archive = mq.receiver("archive", "mail").open()) {
            assertThat(receive(mailer, 2))
                    .extracting(lease ->
                            lease.message().topic() + " " + lease.message().text())
                    .containsExactlyInAnyOrder("mail retried", "mail dead");
            assertThat(receive(archive, 3))
                    .extracting(lease -> lease.message().text())
                    .doesNotHaveDuplicates();
            assertThat(mailer.receive(1, LEASE, Duration.ZERO)).isEmpty();
            assertThat(archive.receive(1, LEASE, Duration.ZERO)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, SERVER", "MARIADB, POSTGRESQL", "FILE, SERVER", "SHARDS, FILE"})
    void pendingRetriesDoNotRepeatWhatWasAcknowledgedAfterThem(Kind source, Kind target) {
        String from = create(source);
        String to = create(target);
        List<String> failed = List.of("m3", "m20", "m21");
        try (TernMQ mq = PatientClient.open(from)) {
            mq.admin().putTopic("mail", 2);
            IntStream.range(0, 60)
                    .forEach(i -> mq.send(Message.to("mail").key("k" + i).body("m" + i)));
            try (Receiver mailer = mq.receiver("mailer", "mail").open()) {
                for (Lease lease : receive(mailer, 60)) {
                    if (failed.contains(lease.message().text())) {
                        lease.nack(Duration.ofSeconds(1));
                    } else {
                        lease.ack();
                    }
                }
            }
        }

        copy(ExitStatus.OK, from, to);
        copy(ExitStatus.OK, from, to);

        try (TernMQ mq = PatientClient.open(to);
                Receiver mailer = mq.receiver("mailer", "mail").open()) {
            assertThat(receive(mailer, failed.size()))
                    .extracting(lease -> lease.message().text())
                    .containsExactlyInAnyOrderElementsOf(failed);
            assertThat(mailer.receive(1, LEASE, Duration.ZERO)).isEmpty();
        }
    }

    @Test
    void theFlagOfRocketMqSurvivesEveryEngine() {
        List<String> chain = Stream.of(Kind.FILE, Kind.SERVER, Kind.POSTGRESQL, Kind.FILE)
                .map(this::create)
                .toList();
        try (TernMQ mq = PatientClient.open(chain.get(0))) {
            mq.admin().putTopic("flags", 1);
            var engine = EngineMQ.engineOf(mq);
            for (int flag = 1; flag <= 3; flag++) {
                Message message =
                        flag < 3 ? Message.to("flags") : Message.to("flags").delay(Duration.ofHours(1));
                var outgoing = new OutgoingMessage(
                        "m" + flag, message, new byte[1], Map.of(), 0, new OutgoingMessage.Original(1, flag));
                engine.send(engine.writable("flags").join().get(0), outgoing).join();
            }
        }
        IntStream.range(1, chain.size()).forEach(i -> copy(ExitStatus.OK, chain.get(i - 1), chain.get(i)));

        try (TernMQ mq = PatientClient.open(chain.get(2))) {
            assertThat(Stream.concat(
                            all(mq, "flags").stream(),
                            Stream.of(mq.admin().delayed("flags").next(1).get(0).message())))
                    .map(message -> message.properties().get("COPIED_FLAG"))
                    .containsExactly("1", "2", "3");
        }
    }

    @Test
    void offsetsStayExactWhenLongPartitionsAreSplit() {
        String from = create(Kind.FILE);
        String to = create(Kind.SHARDS);
        try (TernMQ mq = PatientClient.open(to)) {
            mq.admin().putTopic("long", 1);
        }
        var random = new Random(33);
        Map<String, List<String>> unread = new TreeMap<>();
        try (TernMQ mq = PatientClient.open(from)) {
            mq.admin().putTopic("long", 1);
            for (int batch = 0; batch < 10; batch++) {
                mq.send(IntStream.range(0, 1_000)
                        .mapToObj(i ->
                                Message.to("long").key("k" + random.nextInt(50)).body("x".repeat(i % 500)))
                        .toList());
            }
            byte[] largest = new byte[4 << 20];
            random.nextBytes(largest);
            mq.send(Message.to("long").body(largest));
            for (long offset : List.of(0L, 1L + random.nextInt(6_000), 7_000L + random.nextInt(3_000), 10_001L)) {
                try (Reader reader = mq.reader("long").group("at" + offset).open()) {
                    reader.seek(reader.partitions().get(0), offset);
                    reader.commit();
                    unread.put(
                            "at" + offset,
                            contents(drain(reader)).stream().sorted().toList());
                }
            }
        }
        assertThat(copy(ExitStatus.OK, from, to)).contains("messages long 10001 10001");
        try (TernMQ mq = PatientClient.open(to)) {
            unread.forEach((group, expected) -> {
                try (Reader reader = mq.reader("long").group(group).open()) {
                    assertThat(contents(drain(reader)).stream().sorted().toList())
                            .as(group)
                            .isEqualTo(expected);
                }
            });
        }
    }

    @Test
    void followsUntilTheFileAppearsAndSeesTheLastAcknowledgement() throws Exception {
        String from = create(Kind.SERVER);
        String to = create(Kind.SERVER);
        Path file = directory.resolve("cut-over");
        try (TernMQ source = PatientClient.open(from);
                TernMQ target = PatientClient.open(to)) {
            source.send(order(1));
            var copy = CompletableFuture.supplyAsync(
                    () -> copy(ExitStatus.OK, from, to, "--follow-until", file.toString()));
            await().atMost(PATIENCE).until(() -> tern.err().contains("following the source"));
            source.send(order(2));
            await().atMost(PATIENCE).until(() -> all(target, ORDERS).size() == 2);
            source.send(Message.to("added").body("x"));
            try (Receiver billing = source.receiver("billing", ORDERS).open()) {
                receive(billing, 2).forEach(Lease::ack);
            }
            assertThat(copy).isNotDone();
            Files.createFile(file);
            assertThat(copy.get()).contains("messages added 1 1", "messages " + ORDERS + " 2 2");
            assertThat(target.admin().lag("billing", ORDERS).messages()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "POSTGRESQL, SHARDS",
        "SHARDS, SERVER",
        "SERVER, FILE",
        "FILE, MARIADB",
        "SHARDS, POSTGRESQL",
        "POSTGRESQL, MYSQL",
        "MARIADB, POSTGRESQL",
        "MARIADB, FILE"
    })
    void aStoredHandleCancelsTheCopyOfItsMessage(Kind fromKind, Kind toKind) throws SQLException {
        String from = create(fromKind);
        String to = create(toKind);
        Message reminder = Message.to(ORDERS).body("cancelled").delay(Duration.ofHours(2));
        List<SendReceipt> receipts = new ArrayList<>();
        try (TernMQ mq = TernMQ.open(from)) {
            mq.admin().putTopic(ORDERS, 2);
            for (int i = 0; i < 6; i++) {
                receipts.add(mq.send(reminder));
            }
            receipts.add(mq.send(reminder.id("long-".repeat(20))));
            receipts.add(mq.send(reminder.id("order-42")));
            mq.send(reminder.id("order-42")
                    .body("kept")
                    .delay(Duration.ofHours(2).plusSeconds(2)));
            ReservedSend reserved = mq.producer().open().reserve(reminder);
            receipts.add(reserved.receipt());
            reserved.send();
            if (from.startsWith("jdbc:")) {
                try (Connection connection = DriverManager.getConnection(from)) {
                    connection.setAutoCommit(false);
                    receipts.add(mq.joining(connection).send(reminder));
                    connection.commit();
                }
            }
            mq.admin().configureTopic(ORDERS, topic -> topic.writable(false));
        }

        copy(0, from, to);

        try (TernMQ mq = TernMQ.open(to)) {
            if (to.startsWith("jdbc:")) {
                try (Connection connection = DriverManager.getConnection(to)) {
                    connection.setAutoCommit(false);
                    assertThat(mq.joining(connection).recall(receipts.getLast()))
                            .isEqualTo(RecallResult.CANCELLED);
                    connection.rollback();
                }
            }
            assertThat(receipts)
                    .allSatisfy(receipt -> assertThat(mq.recall(receipt)).isEqualTo(RecallResult.CANCELLED));
            assertThat(mq.recall(receipts.getLast())).as("repeated").isEqualTo(RecallResult.CANCELLED);
            assertThat(mq.admin().delayed(ORDERS).next(10))
                    .extracting(delayed -> delayed.message().text())
                    .containsExactly("kept");
        }
    }

    @Test
    void aLaterRunFollowsWhatHappenedToDelayedMessages() {
        String from = create(Kind.SERVER);
        String to = create(Kind.SERVER);
        try (TernMQ source = PatientClient.open(from);
                TernMQ target = PatientClient.open(to)) {
            source.admin().putTopic("reminders", 1);
            Message reminder = Message.to("reminders").body("later");
            IntStream.range(0, 1_200)
                    .mapToObj(i -> source.sendAsync(reminder.delay(Duration.ofHours(i < 1_100 ? 1 : i))))
                    .toList()
                    .forEach(CompletableFuture::join);
            SendReceipt cancelled = source.send(reminder.delay(Duration.ofHours(1)));
            assertThat(tern.run("pub", "reminders", "--body", "level", "--delay-level", "18", "--connect", from))
                    .isZero();
            source.send(reminder.body("soon").delay(Duration.ofSeconds(4)));
            copy(ExitStatus.OK, from, to);

            source.recall(cancelled);
            await().atMost(PATIENCE)
                    .until(() -> all(source, "reminders").size()
                                    + all(target, "reminders").size()
                            == 2);
            source.send(reminder.body("now"));
            copy(ExitStatus.OK, from, to);

            assertThat(all(target, "reminders"))
                    .extracting(ReceivedMessage::text)
                    .containsExactly("soon", "now");
            assertThat(target.admin().topic("reminders").orElseThrow().waiting())
                    .isEqualTo(1_201);
        }
    }

    @Test
    void aTargetWithOtherMessagesIsLeftAlone() {
        String from = create(Kind.FILE);
        String other = create(Kind.FILE);
        String to = create(Kind.FILE);
        for (String address : List.of(from, other)) {
            try (TernMQ mq = PatientClient.open(address)) {
                mq.send(order(1));
                mq.send(Message.to("unselected").body("x"));
            }
        }
        copy(ExitStatus.FAILED, from, other);
        assertThat(tern.err()).contains("topic 'order.created' in the target", "was not copied from this source");

        assertThat(copy(ExitStatus.OK, from, to, "--topic", ORDERS)).containsExactly("messages order.created 1 1");
        copy(ExitStatus.FAILED, other, to);
        assertThat(tern.err()).contains("is another message");

        String uneven = create(Kind.FILE);
        try (TernMQ mq = TernMQ.open(uneven)) {
            mq.admin().putTopic(ORDERS, 3);
        }
        copy(ExitStatus.FAILED, from, uneven, "--keep", "all");
        assertThat(tern.err()).contains("3 partitions (expected: the source's 4)", "--keep");
        copy(ExitStatus.USAGE, from, uneven, "--keep", "both");
        copy(ExitStatus.FAILED, from, uneven, "--keep", "keys");
        assertThat(tern.err()).contains("3 partitions (expected: a multiple of the source's 4");

        copy(ExitStatus.FAILED, from, to, "--topic", "missing");
        assertThat(tern.err()).contains("--topic: 'missing'");
        copy(ExitStatus.USAGE, from, from);
        copy(ExitStatus.USAGE, from, "mem:");
        copy(ExitStatus.USAGE, "file:" + directory.resolve("typo"), to);
        assertThat(directory.resolve("typo")).doesNotExist();
        copy(ExitStatus.USAGE, "jdbc:oracle:thin:shop/secret", to);
        assertThat(tern.err()).doesNotContain("secret");
    }

    @Test
    void aDifferenceFailsTheCopyAndStartsNoSchedule() {
        String from = create(Kind.SERVER);
        String to = create(Kind.FILE);
        try (TernMQ mq = PatientClient.open(to)) {
            mq.admin().putTopic("twice", 1, Map.of("deduplication.window", "1h"));
        }
        try (TernMQ mq = PatientClient.at(from)
                .transactions("shop", message -> Decision.UNKNOWN)
                .open()) {
            mq.admin().putTopic("twice", 1);
            Stream.of("one", "two")
                    .forEach(body -> mq.send(Message.to("twice").id("same").body(body)));
            mq.admin()
                    .schedules()
                    .put(Schedule.every(
                            "report", Duration.ofDays(1), Message.to("twice").body("all")));
            try (Transaction undecided = mq.prepare(Message.to("twice").body("undecided"))) {
                assertThat(copy(ExitStatus.FAILED, from, to))
                        .contains("messages twice 2 1", "undecided transactions  1 0", "schedules  1 0");
                undecided.rollback();
            }
        }
        assertThat(tern.err()).contains("the target differs from the source");
    }

    @Test
    void failsWhileOrderedMessagesFromBeforeAResizeAreUnconsumed() {
        String from = create(Kind.SERVER);
        String to = create(Kind.FILE);
        try (TernMQ mq = PatientClient.open(from)) {
            mq.admin().putTopic("resized", 1);
            IntStream.range(0, 8)
                    .forEach(i ->
                            mq.send(Message.to("resized").orderingGroup("k" + i).body("m")));
            mq.admin().putTopic("resized", 4);

            assertThat(copy(ExitStatus.FAILED, from, to)).anyMatch(row -> row.startsWith("order resized"));
            copy(ExitStatus.OK, from, to, "--allow-reordering");

            new ServerCommands(from).succeed("sub resized --group billing --from earliest --count 8 --wait 30s");
            copy(ExitStatus.OK, from, to);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVER", "SHARDS", "POSTGRESQL"})
    void aRunningPubFollowsItsKeyToANewPartition(Kind kind) throws Exception {
        String address = create(kind);
        List<String> lines = IntStream.range(0, 300).mapToObj(Integer::toString).toList();
        try (TernMQ mq = PatientClient.open(address);
                var input = new PipedInputStream(1 << 16)) {
            mq.admin().putTopic("piped", 1);
            CompletableFuture<Integer> status;
            try (var pipe = new PrintStream(new PipedOutputStream(input), true, StandardCharsets.UTF_8)) {
                status = CompletableFuture.supplyAsync(
                        () -> tern.runWithInput(input, "pub", "piped", "--key", "k5", "--connect", address),
                        work -> new Thread(work).start());
                pipe.print("before\n");
                await().atMost(PATIENCE).until(() -> tern.out().contains("sent"));
                mq.admin().putTopic("piped", 7);
                pipe.print(String.join("\n", lines));
            }
            assertThat(status.join()).as(tern::err).isEqualTo(ExitStatus.OK);

            Partition ofKey =
                    mq.send(Message.to("piped").key("k5").body("after")).partition();
            assertThat(all(mq, "piped"))
                    .filteredOn(message ->
                            message.partition().equals(ofKey) && !message.text().equals("after"))
                    .extracting(ReceivedMessage::text)
                    .isEqualTo(lines);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVER", "POSTGRESQL"})
    void pubReadsWhatSubAndTheExportWrite(Kind kind) throws Exception {
        String from = create(Kind.SERVER);
        String to = kind == Kind.SERVER ? from : create(kind);
        List<ReceivedMessage> sent;
        try (TernMQ mq = PatientClient.open(from)) {
            mq.admin().putTopic("plain", 1);
            mq.send(order(1).toTopic("plain").orderingGroup("first").priority(2));
            mq.send(Message.to("plain")
                    .key("a b")
                    .key("c")
                    .body("two\nlines, \"é\"")
                    .delay(Duration.ofMillis(1)));
            await().atMost(PATIENCE).until(() -> all(mq, "plain").size() == 2);
            sent = all(mq, "plain");
        }
        var source = new ServerCommands(from);
        source.succeed("sub plain --group export --from earliest --count 2 --wait 30s --json");
        URI export = URI.create("http://127.0.0.1:"
                + servers.get(0).server().httpPorts().get(0) + "/api/v1/topics/plain/messages/export?order=oldest");
        Map<String, String> files = Map.of(
                "sub",
                source.out(),
                "export",
                HttpClient.newHttpClient()
                        .send(HttpRequest.newBuilder(export).build(), HttpResponse.BodyHandlers.ofString())
                        .body());
        try (TernMQ mq = PatientClient.open(to)) {
            files.forEach((topic, lines) -> {
                assertThat(tern.runWithInput(lines, "pub", topic, "--json", "--connect", to))
                        .as(tern::err)
                        .isZero();
                assertThat(contents(all(mq, topic))).containsExactlyInAnyOrderElementsOf(contents(sent));
            });

            String line = source.out().lines().findFirst().orElseThrow();
            assertThat(tern.runWithInput(line + "\n{\"topic\":", "pub", "cut", "--json", "--connect", to))
                    .isOne();
            assertThat(tern.err()).contains("line 2: the message breaks off");

            String json = "{\"topic\":\"other\",\"body\":\"x\"}";
            assertThat(tern.runWithInput(json + "\n" + line, "pub", "bodies", "--json", "--connect", to))
                    .isZero();
            assertThat(all(mq, "bodies")).extracting(ReceivedMessage::text).containsExactlyInAnyOrder(json, line);
        }
    }
}
