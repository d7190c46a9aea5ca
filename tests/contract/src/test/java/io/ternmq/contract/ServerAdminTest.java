package io.ternmq.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.ternmq.DeadLetterPlan;
import io.ternmq.DeadLetterQueue;
import io.ternmq.DeadLetterSelection;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.CronForm;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.DeadLetterAdmin.DeadLetter;
import io.ternmq.admin.DeadLetterAdmin.Summary;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MemberView;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageAdmin.Edit;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageQuery.Filter;
import io.ternmq.admin.MessageTrace.GroupTrace;
import io.ternmq.admin.MessageTrace.Standing;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MissedTicks;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.OffsetAdmin.Edge;
import io.ternmq.admin.OffsetAdmin.Target;
import io.ternmq.admin.Owed;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.Reading;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.SentMessage;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TimerAdmin.TimedMessage;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.TransactionAdmin;
import io.ternmq.admin.common.GroupDeletionPlan;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.runtime.EngineMQ;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The admin interface means the same on a server and in each database. */
class ServerAdminTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Page.Request ALL = Page.Request.first(Page.LIMIT_MAX);
    private static final AtomicInteger NUMBER = new AtomicInteger();
    private static final Map<Setup, TernMQ> QUEUES = new EnumMap<>(Setup.class);

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    private final int number = NUMBER.incrementAndGet();
    private final String topic = "orders-" + number + "-x";
    private final String group = "billing-" + number + "-x";
    private final Map<String, Receiver> receivers = new HashMap<>();
    private final List<String> resent = new CopyOnWriteArrayList<>();
    private TernMQ mq;
    private ServerAdmin admin;

    enum Setup {
        SERVER,
        POSTGRESQL,
        MARIADB,
        MYSQL
    }

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @EnumSource(Setup.class)
    @interface OnEachEngine {}

    private void open(Setup setup, int partitions) {
        TernMQ shared = QUEUES.computeIfAbsent(
                setup,
                missing -> (setup == Setup.SERVER
                                ? SERVER.queue()
                                : DatabaseQueue.of(DatabaseKind.valueOf(setup.name()), "admin_")
                                        .set("poll", "20ms")
                                        .set("beat", "1s"))
                        .transactions("shop", message -> Decision.UNKNOWN)
                        .open());
        mq = PatientSends.of(shared);
        admin = EngineMQ.engineOf(shared).serverAdmin();
        admin.topics().create(topic, partitions(partitions));
    }

    @AfterEach
    void closeReceivers() {
        receivers.values().forEach(Receiver::close);
    }

    @AfterAll
    static void closeQueues() {
        QUEUES.values().forEach(TernMQ::close);
    }

    @OnEachEngine
    void topicsAreConfiguredDescribedSortedAndDeleted(Setup setup) {
        open(setup, 3);
        String busy = topic + "-Busy";
        admin.topics()
                .put(busy, new TopicAdmin.Change(1, "fifo", false, true, true, Map.of("deduplication.window", "10m")));
        mq.send(Message.to(busy).orderingGroup("a").body(new byte[1_000]));
        mq.send(Message.to(busy).orderingGroup("a").body(new byte[1_000]));

        TopicView view = admin.topics().get(busy);
        assertThat(view)
                .extracting("partitions", "messages", "type", "purpose")
                .containsExactly(1, 2L, "fifo", TopicAdmin.Purpose.NORMAL);
        assertThat(view.bytes()).isBetween(2_000L, 3_000L);
        assertThat(view.attributes()).containsEntry("deduplication.window", "10m");
        assertThat(admin.topics().partitions(busy, ALL).items()).singleElement().satisfies(partition -> {
            assertThat(partition.endOffset()).isEqualTo(2);
            assertThat(partition.oldest()).isBeforeOrEqualTo(partition.newest());
        });
        assertThat(topics(topic, TopicAdmin.Sort.NAME)).containsExactly(topic, busy);
        assertThat(topics(topic, TopicAdmin.Sort.MESSAGES)).containsExactly(busy, topic);
        assertThat(topics(topic + "-bUSY", TopicAdmin.Sort.RATE)).containsExactly(busy);
        assertThat(pages(page -> admin.topics().partitions(topic, page), 2))
                .extracting(PartitionView::partition)
                .containsExactly(0, 1, 2);

        assertThat(admin.topics().update(busy, new TopicAdmin.Change(null, "any", null, null, null, null)))
                .extracting("partitions", "type", "attributes")
                .containsExactly(1, "any", Map.of("deduplication.window", "10m"));
        admin.topics().replace(new TopicAdmin.Settings(busy, 2, 2, 6, false, Map.of()));
        assertThat(admin.topics().allSettings()).contains(new TopicAdmin.Settings(busy, 2, 2, 6, false, Map.of()));

        assertRejected("illegal", topic, () -> admin.topics().create(topic, partitions(1)));
        assertRejected("illegal", "partitions: 0", () -> admin.topics().update(topic, partitions(0)));
        assertRejected("illegal", "cursor: x", () -> admin.topics().partitions(topic, new Page.Request("x", 1)));
        assertThat(admin.topics().delete(busy).messages()).isEqualTo(2);
        assertThat(admin.topics().remove(busy)).isFalse();
        assertRejected("unknown-topic", busy, () -> admin.topics().get(busy));
    }

    @OnEachEngine
    void aBoundedDeletionCountsStoredAndDelayedMessages(Setup setup) {
        open(setup, 2);
        send("a", "b");
        mq.send(Message.to(topic).delay(HOUR).body("later"));

        assertRejected("illegal", "now has 3 messages", () -> admin.topics().deleteWithin(topic, 2));
        send("c");
        assertThat(admin.topics().deleteWithin(topic, 4).messages()).isEqualTo(3);
        assertRejected("unknown-topic", topic, () -> admin.topics().deleteWithin(topic, 4));
    }

    @OnEachEngine
    void groupsShowSettingsMembersAndLag(Setup setup) {
        open(setup, 1);
        String idle = group + "-idle";
        assertThat(admin.groups().put(idle, new GroupAdmin.Change(false, null, true, 3, null, null)))
                .extracting("consumeEnabled", "ordered", "retriesMax", "attributes")
                .containsExactly(false, true, 3, Map.of());
        assertThat(admin.groups().put(idle, new GroupAdmin.Change(true, null, null, null, null, null)))
                .extracting("consumeEnabled", "ordered", "retriesMax")
                .containsExactly(true, true, 3);
        send("a", "b", "c");
        receive(group).ack();

        eventually(() -> assertThat(admin.groups().get(group).lagMessages()).isEqualTo(2));
        GroupView.TopicProgress progress = admin.groups().get(group).topics().stream()
                .filter(each -> each.topic().equals(topic))
                .findFirst()
                .orElseThrow();
        assertThat(progress.partitions())
                .extracting("offset", "endOffset", "lagMessages")
                .containsExactly(tuple(1L, 3L, 2L));
        assertThat(admin.members().ofGroup(group)).hasSize(1);
        assertThat(admin.members().list(group, ALL).items())
                .extracting(MemberView::group)
                .containsExactly(group);
        eventually(() -> assertThat(admin.topics().groups(topic))
                .extracting("group", "members", "lagMessages")
                .containsExactly(tuple(group, 1, 2L)));
        eventually(() -> assertThat(admin.topics().get(topic).waiting()).isEqualTo(2));
        assertThat(pages(page -> admin.groups().list(group, GroupAdmin.Sort.LAG, page), 1))
                .extracting(GroupView::name)
                .containsExactly(group, idle);

        admin.groups().delete(idle);
        assertRejected("unknown-group", idle, () -> admin.groups().get(idle));
        assertRejected("unknown-group", idle, () -> admin.members().ofGroup(idle));
    }

    @OnEachEngine
    void planLagMetricsAndAlertsCountEveryMessageThatAGroupIsOwed(Setup setup) {
        open(setup, 1);
        List<String> dead = deadLetters("a", "b", "c");
        send("d", "e");
        receive(group).nack(HOUR);
        receive(group);
        receivers.remove(group).close();
        send("f");
        admin.deadLetters().retry(group, dead.get(0), Edit.NONE);

        eventually(() -> {
            GroupDeletionPlan plan = GroupDeletionPlan.of(admin, group);
            Owed sum = plan.owed().stream().reduce(Owed::merge).orElseThrow();
            assertThat(plan.unconsumed()).isEqualTo(4);
            assertThat(sum.dead()).isEqualTo(2);
            assertThat(sum.bytes()).isPositive();
            assertThat(sum.lag()).isBetween(3L, 4L); // a database retries a leased message in its own topic
            assertThat(admin.groups().get(group).lagMessages()).isEqualTo(sum.lag());
            assertThat(metric("rocketmq_consumer_lag_messages", group).stream()
                            .mapToLong(Double::longValue)
                            .sum())
                    .isEqualTo(sum.lag());
            assertThat(admin.monitor().reading(Set.of(AlertMetric.LAG_MESSAGES)).lags())
                    .extractingByKey(group)
                    .extracting(Reading.GroupLag::messages)
                    .isEqualTo(sum.lag());
        });
    }

    @OnEachEngine
    void aResetDoesWhatItsPreviewSays(Setup setup) {
        open(setup, 1);
        send("a", "b", "c", "d");
        admin.groups().put(group, new GroupAdmin.Change(null, null, null, null, null, null));
        Target toEnd = new Target(topic, null, Edge.LATEST, null, null);
        Target toSecond = new Target(topic, 0, null, null, 1L);

        assertThat(admin.offsets().preview(group, toEnd))
                .extracting("again", "skipped", "isDone")
                .containsExactly(0L, 4L, false);
        assertThat(admin.offsets().reset(group, toEnd))
                .extracting("again", "skipped", "isDone")
                .containsExactly(0L, 4L, true);
        assertThat(admin.offsets().preview(group, toSecond).again()).isEqualTo(3);
        assertThat(admin.offsets()
                        .preview(group, new Target(topic, null, null, Instant.EPOCH, null))
                        .again())
                .isEqualTo(4);
        assertThat(admin.offsets().reset(group, toSecond).partitions())
                .extracting("from", "to")
                .containsExactly(tuple(4L, 1L));
        var withoutSkipping = admin.offsets().forceReset(group, toEnd, false);
        assertThat(withoutSkipping.partitions()).extracting("to").containsExactly(1L);
        assertThat(withoutSkipping.skipped()).isZero();
        assertRejected(
                "illegal", "offset: 5", () -> admin.offsets().reset(group, new Target(topic, 0, null, null, 5L)));
        assertRejected(
                "illegal", "partition: 1", () -> admin.offsets().preview(group, new Target(topic, 1, null, null, 0L)));
        assertRejected("unknown-group", "nobody", () -> admin.offsets().preview("nobody", toEnd));

        String twin = group + "-twin";
        admin.groups().put(twin, new GroupAdmin.Change(null, null, null, null, null, null));
        admin.offsets().copy(twin, group, topic);
        assertRejected("illegal", "offset: 3", () -> admin.offsets().skip(twin, topic, 0, 3));
        admin.offsets().skip(twin, topic, 0, 1);
        assertThat(receive(group).message().text()).isEqualTo("b");
        assertThat(receive(twin).message().text()).isEqualTo("c");
    }

    @OnEachEngine
    void messagesAreBrowsedFilteredFoundAndResent(Setup setup) {
        open(setup, 3);
        MessageQuery oldestFirst = query(false, Filter.ALL, 100);
        String end = admin.messages().tail(oldestFirst, "", 10).cursor();
        String odd = "100%_\"é\\'" + number;
        List<String> ids = IntStream.range(0, 10)
                .mapToObj(i -> mq.send(Message.to(topic)
                                .keys(List.of("k" + i, i < 2 ? odd : "k"))
                                .tag(i % 2 == 0 ? "even" : "odd")
                                .property("n", "" + i)
                                .body("größe " + i))
                        .id())
                .toList();

        for (boolean newestFirst : new boolean[] {false, true}) {
            List<MessageView> all = browse(query(newestFirst, Filter.ALL, 2));
            assertThat(all).extracting(MessageView::id).containsExactlyInAnyOrderElementsOf(ids);
            assertThat(all)
                    .extracting(MessageView::stored)
                    .isSortedAccordingTo(newestFirst ? Comparator.reverseOrder() : Comparator.naturalOrder());
            assertThat(all)
                    .extracting(ServerAdminTest::text, MessageView::bodyBytes)
                    .containsOnly(tuple("gr", 9));
        }
        Map.of(
                        new Filter("odd", "n > 6", null), List.of(7, 9),
                        new Filter(null, null, "öße 3"), List.of(3),
                        new Filter(null, null, "ÖSSE"), List.<Integer>of(),
                        new Filter(null, null, null, odd), List.of(0, 1))
                .forEach((filter, expected) -> assertThat(browse(query(true, filter, 100)))
                        .as("%s", filter)
                        .extracting(MessageView::id)
                        .containsExactlyInAnyOrderElementsOf(
                                expected.stream().map(ids::get).toList()));
        MessageAdmin.Tail tail = admin.messages().tail(oldestFirst, end, 100);
        assertThat(tail.items()).hasSize(10);
        assertThat(tail.isBehind()).isFalse();
        assertThat(admin.messages().tail(oldestFirst, end, 1).isBehind()).isTrue();
        assertThat(admin.messages().tail(oldestFirst, tail.cursor(), 100).items())
                .isEmpty();

        MessageView third = admin.messages().get(topic, ids.get(3));
        assertThat(text(third)).isEqualTo("größe 3");
        assertThat(admin.messages().get(topic, third.offsetId()).id()).isEqualTo(third.id());
        assertThat(admin.messages().byKey(topic, odd, 10, 0))
                .extracting(MessageView::id)
                .containsExactlyInAnyOrder(ids.get(0), ids.get(1));
        assertThat(admin.messages().byKey(topic, "k", 3, 0)).hasSize(3);
        assertThat(admin.messages().byKey(topic, "100", 3, 0)).isEmpty();
        assertThat(admin.messages().search(odd, 10, 0)).hasSize(2);
        assertThat(admin.messages().search(third.id(), 10, 0))
                .extracting(MessageView::topic)
                .containsExactly(topic);
        assertThat(admin.messages().search(third.offsetId(), 10, 2))
                .extracting(MessageView::id, ServerAdminTest::text)
                .containsExactly(tuple(third.id(), "gr"));
        assertRejected("unknown-message", "missing", () -> admin.messages().get(topic, "missing"));
        assertRejected("illegal", "sql", () -> browse(query(true, new Filter(null, "n >", null), 0)));
        assertRejected("illegal", "cursor", () -> admin.messages().browse(oldestFirst, new Page.Request("x", 1)));

        SentMessage sent =
                admin.messages().resend(topic, third.id(), new Edit(null, null, Map.of("n", "", "by", "hand")));
        MessageView copy = admin.messages().get(topic, sent.id());
        assertThat(sent.id()).isNotEqualTo(third.id());
        assertThat(copy)
                .extracting("partition", "offset", "tag")
                .containsExactly(sent.partition(), sent.offset(), "odd");
        assertThat(copy.properties()).containsEntry("by", "hand").doesNotContainKey("n");
    }

    @OnEachEngine
    void aTraceFollowsAMessageThroughEachGroup(Setup setup) {
        open(setup, 1);
        String id = send("a").get(0);
        admin.groups().put(group + "-late", new GroupAdmin.Change(null, null, null, null, null, null));
        admin.offsets().reset(group + "-late", new Target(topic, null, Edge.EARLIEST, null, null));
        receive(group + "-done").ack();
        receive(group + "-dead").deadLetter();
        receive(group + "-failing").nack(Duration.ofSeconds(55));
        receive(group);

        eventually(() -> assertThat(admin.messages().trace(topic, id).groups())
                .extracting("group", "standing")
                .containsExactlyInAnyOrder(
                        tuple(group, Standing.HELD),
                        tuple(group + "-dead", Standing.DEAD),
                        tuple(group + "-done", Standing.DONE),
                        tuple(group + "-failing", Standing.RETRYING),
                        tuple(group + "-late", Standing.WAITING)));
        assertThat(admin.offsets().inFlight(group, 10))
                .extracting("offset", "attempts", "standing")
                .containsExactly(tuple(0L, 1, OffsetAdmin.LeaseState.HELD));

        admin.offsets().skip(group + "-failing", topic, 0, 0);
        assertThat(admin.offsets().inFlight(group + "-failing", 10)).isEmpty();
        send("b");
        assertThat(receive(group + "-failing").message().text()).isEqualTo("b");
    }

    @OnEachEngine
    void aRedrivenMessageIsNoLongerDeadInItsTrace(Setup setup) {
        open(setup, 1);
        String id = deadLetters("a").get(0);

        admin.deadLetters().redrive(group, id, Edit.NONE);
        receive(group).ack();

        eventually(() -> assertThat(admin.messages().trace(topic, id).groups())
                .extracting(GroupTrace::standing, trace -> trace.failures().size())
                .containsExactly(tuple(Standing.DONE, 1)));
    }

    @OnEachEngine
    void aRetryReachesItsOwnGroupAndARedriveEveryGroup(Setup setup) {
        open(setup, 1);
        String mailer = group + "-mailer";
        List<String> ids = deadLetters("a", "b");
        receive(mailer).ack();
        receive(mailer).ack();
        assertThat(admin.deadLetters()
                        .search(null, new Filter(null, null, null, topic + "b"), ALL)
                        .items())
                .extracting("group", "originTopic", "isRedriven")
                .containsExactly(tuple(group, topic, false));

        assertRejected(
                "illegal", "topic", () -> admin.deadLetters().retry(group, ids.get(0), new Edit("other", null, null)));
        admin.deadLetters().retry(group, ids.get(0), new Edit(null, "mended".getBytes(UTF_8), null));
        Lease retried = receive(group);
        assertThat(retried.message())
                .extracting(
                        ReceivedMessage::id, ReceivedMessage::topic, ReceivedMessage::text, ReceivedMessage::attempt)
                .containsExactly(ids.get(0), topic, "mended", 1);
        assertThat(admin.deadLetters().summaries()).contains(new Summary(group, 2, 1));
        assertThat(admin.deadLetters().read(group, 0, true, 10, 100).items())
                .extracting(letter -> text(letter.message()))
                .containsExactly("b");
        retried.deadLetter();
        eventually(() -> assertThat(admin.deadLetters().summaries()).contains(new Summary(group, 3, 2)));

        admin.deadLetters().redrive(group, ids.get(0), Edit.NONE); // the newest dead letter with this id
        assertThat(receive(group).message().text()).isEqualTo("mended");
        Lease redriven = receive(mailer);
        assertThat(redriven.message().text()).isEqualTo("mended");
        redriven.ack();
        send("last");
        assertThat(receive(mailer).message().text())
                .as("the retry was not delivered to it")
                .isEqualTo("last");
        assertThat(pages(page -> admin.deadLetters().list(group, true, Filter.ALL, page, 0), 2))
                .extracting(DeadLetter::isRedriven)
                .containsExactly(true, false, true);

        assertThat(admin.deadLetters().purge(group)).isEqualTo(new Summary(group, 3, 1));
        assertThat(admin.deadLetters().summaries()).extracting(Summary::group).doesNotContain(group);
        assertRejected("unknown-group", group, () -> admin.deadLetters().get(group, ids.get(0)));
    }

    @OnEachEngine
    void resolvedDeadLettersAreLeftOutOfPagesAndNotDiscardedAgain(Setup setup) {
        open(setup, 1);
        for (int i = 0; i < 7; i++) {
            mq.send(Message.to(topic).body("m" + i));
            receive(group).deadLetter();
        }
        eventually(() -> assertThat(admin.deadLetters().summaries()).contains(new Summary(group, 7, 7)));
        List<String> ids = unresolvedIds(Page.Request.first(10)).items();
        var discard = DeadLetterAdmin.Resolution.of(DeadLetterAdmin.Action.DISCARD, null);
        List<String> twice = List.of(ids.get(1), ids.get(2), ids.get(1));

        long job = admin.deadLetters()
                .startResolve(
                        group,
                        discard,
                        DeadLetterAdmin.Selection.ALL,
                        List.of(),
                        new DeadLetterAdmin.Redrive(twice, 100, null))
                .id();

        eventually(() ->
                assertThat(admin.jobs().get(job)).extracting("done", "failed").containsExactly(2L, 1L));
        assertThat(Page.all(page -> unresolvedIds(new Page.Request(page.after(), 2))))
                .containsExactly(ids.get(0), ids.get(3), ids.get(4), ids.get(5), ids.get(6));
        assertThat(admin.shards().stream()
                        .map(shard -> admin.shard(shard).monitor().reading(Set.of(AlertMetric.DEAD_LETTERS)))
                        .mapToLong(reading -> reading.recentDeadLetters().getOrDefault(group, 0L))
                        .sum())
                .isEqualTo(7);
    }

    private Page<String> unresolvedIds(Page.Request page) {
        return admin.deadLetters()
                .select(group, DeadLetterAdmin.Selection.ALL.left(), false, page, 0)
                .map(letter -> letter.message().offsetId());
    }

    @OnEachEngine
    void aRedrivenRequestIsAnOrdinaryMessage(Setup setup) {
        open(setup, 1);
        var _ = mq.requestAsync(Message.to(topic).body("late"), Duration.ofMinutes(1));
        Lease lease = receive(group);
        lease.deadLetter();
        eventually(() -> assertThat(admin.deadLetters().summaries()).contains(new Summary(group, 1, 1)));
        DeadLetter dead = admin.deadLetters().redrive(group, lease.message().id(), Edit.NONE);
        assertThat(dead.message().properties()).containsKey("CORRELATION_ID");
        assertThat(receive(group).message().text()).isEqualTo("late");
        eventually(() -> assertThat(
                        admin.messages().get(topic, lease.message().id()).properties())
                .containsKey("REDRIVEN_FROM")
                .doesNotContainKey("CORRELATION_ID"));
    }

    @OnEachEngine
    void aPlanResolvesTheSelectedDeadLettersAndNoneThatArrivedAfterIt(Setup setup) {
        open(setup, 1);
        String other = topic + "-other";
        admin.topics().create(other, partitions(1));
        DeadLetterQueue dead = mq.admin().deadLetters(group);
        assertThat(dead.plan(DeadLetterSelection.ALL).count()).isZero();
        Subscription failing = mq.consumer(group)
                .retry(Retry.every(Duration.ofMillis(1)).attempts(1))
                .on(topic, this::failUnlessResent)
                .on(other, this::failUnlessResent)
                .start();
        try (failing) {
            send("spam", "timeout", "spam", "timeout");
            mq.send(Message.to(other).property("region", "north").body("timeout"));
            eventually(() -> assertThat(dead.unresolved()).isEqualTo(5));
            DeadLetterSelection timeouts = DeadLetterSelection.ALL.error("Exception: time*t");
            DeadLetterPlan plan = dead.plan(timeouts);
            assertThat(plan.causes())
                    .extracting(
                            cause -> cause.error().orElseThrow(),
                            cause -> cause.topic().orElseThrow(),
                            DeadLetterPlan.Cause::count)
                    .containsExactly(
                            tuple("java.lang.IllegalStateException: timeout", topic, 2L),
                            tuple("java.lang.IllegalStateException: timeout", other, 1L));
            assertThat(Stream.of(
                                    timeouts.topic(other),
                                    timeouts.where(MessageSelection.ALL.key(topic + "timeout")),
                                    timeouts.where(MessageSelection.ALL.sql("region = 'north'")),
                                    timeouts.where(MessageSelection.ALL.to(Instant.EPOCH)),
                                    timeouts.error(""))
                            .map(each -> List.of(
                                    dead.plan(each).count(), dead.select(each).count())))
                    .containsExactly(
                            List.of(1L, 1L), List.of(2L, 2L), List.of(1L, 1L), List.of(0L, 0L), List.of(0L, 0L));
            send("timeout");
            eventually(() -> assertThat(dead.unresolved()).isEqualTo(6));

            assertThatThrownBy(() -> plan.redriveTo("nowhere", progress -> {}))
                    .hasMessageContaining("'nowhere' does not exist");
            admin.topics().delete(other);
            DeadLetterPlan.Progress done = plan.retry(progress -> {});
            assertThat(done).extracting("resolved", "failed").containsExactly(2L, 1L);
            assertThat(done.failures())
                    .singleElement()
                    .extracting("reason")
                    .asString()
                    .contains(other);
            assertThat(plan.discard(progress -> {}).resolved()).isOne();
            dead.discard(dead.select(DeadLetterSelection.ALL.error("spam"))
                    .findFirst()
                    .orElseThrow()
                    .handle());

            assertThat(dead.browse(MessageSelection.ALL).filter(letter -> !letter.resolved()))
                    .extracting(letter -> letter.message().text())
                    .containsExactlyInAnyOrder("spam", "timeout");
            eventually(() -> assertThat(resent).containsExactly("timeout", "timeout"));
        }
    }

    private void failUnlessResent(ReceivedMessage message) {
        if (message.property("REDRIVEN_FROM").isEmpty()) {
            throw new IllegalStateException(message.text());
        }
        resent.add(message.text());
    }

    @OnEachEngine
    void jobsAndBatchesResolveEachDeadLetterOnce(Setup setup) {
        open(setup, 1);
        List<String> ids = deadLetters("a", "b", "c", "d");
        assertThat(admin.monitor().attention())
                .extracting("kind", "group", "messages")
                .contains(tuple(MonitorAdmin.Kind.DEAD_LETTERS, group, 4L));

        assertThat(admin.deadLetters().retryAt(group, new DeadLetterAdmin.Batch(List.of(1L))))
                .extracting("problem")
                .containsOnlyNulls();
        assertThat(admin.deadLetters().redriveAt(group, new DeadLetterAdmin.Batch(List.of(9L, 1L))))
                .extracting("problem")
                .containsExactly("it no longer exists", "it was redriven before");
        JobAdmin.Job named = finished(admin.deadLetters()
                .startRedrive(group, new DeadLetterAdmin.Redrive(List.of("missing", ids.get(2)), 1_000, null)));
        assertThat(named)
                .extracting("state", "total", "done", "failed")
                .containsExactly(JobAdmin.State.DONE, 2L, 1L, 1L);
        JobAdmin.Job rest =
                finished(admin.deadLetters().startRetry(group, new DeadLetterAdmin.Redrive(null, 1_000, null)));
        assertThat(rest)
                .extracting("state", "total", "done", "failed")
                .containsExactly(JobAdmin.State.DONE, 2L, 2L, 0L);
        assertThat(admin.jobs().outcomes(rest.id())).extracting("subject").containsExactly("0", "3");

        assertThat(Stream.generate(() -> receive(group).message().text()).limit(4))
                .containsExactlyInAnyOrder("a", "b", "c", "d");
        assertThat(admin.deadLetters().summaries()).contains(new Summary(group, 4, 0));
        assertThat(admin.monitor().attention()).extracting("group").doesNotContain(group);
    }

    @OnEachEngine
    void delayedMessagesAreListedMovedAndCancelled(Setup setup) {
        open(setup, 1);
        String later = mq.send(Message.to(topic).key("42").body("later").delay(HOUR.multipliedBy(2)))
                .id();
        mq.send(Message.to(topic).body("sooner").delay(HOUR));

        assertThat(admin.timers().counts()).containsEntry(topic, 2L);
        List<TimedMessage> next = admin.timers().next(topic, "", 10).messages();
        assertThat(next).extracting(timed -> text(timed.message())).containsExactly("sooner", "later");
        assertThat(admin.timers().next(topic, later, 10).messages())
                .extracting(timed -> timed.message().key())
                .containsExactly("42");

        assertThat(pages(admin.timers()::pending, 1))
                .filteredOn("topic", topic)
                .extracting(timed -> text(timed.message()))
                .containsExactlyInAnyOrder("sooner", "later");

        admin.timers().cancel(next.get(0).handle());
        assertRejected(
                "unknown-message",
                "handle",
                () -> admin.timers().move(next.get(0).handle(), null));
        assertRejected("illegal", "handle", () -> admin.timers().move("nonsense", null));
        admin.timers().move(next.get(1).handle(), null);
        assertThat(receive(group).message().text()).isEqualTo("later");
        assertThat(admin.timers().next(topic, "", 10)).isEqualTo(new TimerAdmin.Listing(List.of(), true));
    }

    @OnEachEngine
    void anOperatorEndsPendingTransactions(Setup setup) {
        open(setup, 1);
        Transaction unusedDropped = mq.prepare(Message.to(topic).body("dropped"));
        Transaction unusedKept = mq.prepare(Message.to(topic).body("kept"));
        Map<String, Long> pending = admin.transactions().list(10).stream()
                .collect(Collectors.toMap(each -> text(each.message()), TransactionAdmin.Transaction::id));
        assertThat(admin.monitor().stats().undecidedTransactions()).isEqualTo(2);

        admin.transactions().rollBack(pending.get("dropped"));
        admin.transactions().commit(pending.get("kept"));
        assertThat(receive(group).message().text()).isEqualTo("kept");
        assertThat(admin.transactions().list(10)).isEmpty();
        assertRejected(
                "unknown-transaction", "transaction", () -> admin.transactions().commit(pending.get("dropped")));
    }

    @OnEachEngine
    void statisticsMetricsAndReadingsAgree(Setup setup) {
        open(setup, 1);
        long before = admin.monitor().stats().sentMessages();
        deadLetters("a");
        send("b", "c");

        assertThat(admin.monitor().health().status()).isNotEqualTo(MonitorAdmin.Status.DOWN);
        assertThat(admin.monitor().stats().sentMessages()).isGreaterThanOrEqualTo(before + 3);
        eventually(() -> {
            Reading reading = admin.monitor().reading(EnumSet.allOf(AlertMetric.class));
            assertThat(reading.lags().get(group))
                    .extracting("messages", "topic", "members")
                    .containsExactly(2L, topic, 1);
            assertThat(reading.deadLetters()).containsEntry(group, 1L);
            assertThat(reading.sent().get(topic).hour()).isEqualTo(3);
            assertThat(reading.damage().value()).isZero();
            assertThat(metric("rocketmq_messages_in", topic)).containsExactly(3.0);
            assertThat(metric("rocketmq_consumer_lag_messages", topic)).containsExactly(2.0);
            assertThat(metric("ternmq_dead_letters", group)).containsExactly(1.0);
        });
    }

    @OnEachEngine
    void definitionsAreValidatedBeforeAnyIsLoaded(Setup setup) {
        open(setup, 1);
        var topicDefinition = new DefinitionAdmin.TopicDefinition(topic, 5, 6, Map.of("deduplication.window", "1m"));
        var groupDefinition = new DefinitionAdmin.GroupDefinition(group, false, true, false, 2, null, Map.of());
        var invalid = new DefinitionAdmin.GroupDefinition("no spaces", null, null, null, null, null, null);
        BiFunction<DefinitionAdmin.TopicDefinition, DefinitionAdmin.GroupDefinition, DefinitionAdmin.Imported> load =
                (one, other) -> admin.definitions()
                        .load(new DefinitionAdmin.Document(
                                1, List.of(one), List.of(other), List.of(), List.of(), List.of()));

        assertRejected("illegal", "no spaces", () -> load.apply(topicDefinition, invalid));
        assertThat(admin.topics().get(topic).partitions()).isEqualTo(1);
        assertThat(load.apply(topicDefinition, groupDefinition))
                .extracting("topics", "groups")
                .containsExactly(1, 1);
        DefinitionAdmin.Document exported = admin.definitions().export();
        assertThat(exported.topics())
                .contains(topicDefinition)
                .noneMatch(each -> each.name().startsWith("%"));
        assertThat(exported.groups()).contains(groupDefinition);

        admin.schedules()
                .put(new ScheduleAdmin.Schedule(
                        topic, null, HOUR.toMillis(), 0, MissedTicks.LATEST, true, topic, Map.of(), new byte[1]));
        List<ScheduleAdmin.Schedule> schedules = admin.definitions().export().schedules();
        admin.schedules().delete(topic);
        admin.definitions()
                .load(new DefinitionAdmin.Document(1, List.of(), List.of(), schedules, List.of(), List.of()));
        assertThat(admin.schedules().delete(topic).schedule())
                .extracting("everyMs", "paused")
                .containsExactly(HOUR.toMillis(), true);
    }

    @OnEachEngine
    void anImportKeepsWhatItLeavesOut(Setup setup) {
        open(setup, 1);
        Map<String, String> both = Map.of("retention.time", "forever", "deduplication.window", "1m");
        var fullGroup = new DefinitionAdmin.GroupDefinition(group, false, true, true, 2, null, Map.of());
        load(List.of(new DefinitionAdmin.TopicDefinition(topic, 16, null, both)), List.of(fullGroup), List.of());

        load(
                List.of(new DefinitionAdmin.TopicDefinition(topic, null, null, null)),
                List.of(new DefinitionAdmin.GroupDefinition(group, null, null, null, null, null, null)),
                List.of());
        assertThat(admin.definitions().export().topics())
                .contains(new DefinitionAdmin.TopicDefinition(topic, 16, 6, both));
        assertThat(admin.definitions().export().groups()).contains(fullGroup);

        Map<String, String> changes = Map.of("retention.size", "1g", "deduplication.window", "");
        load(List.of(new DefinitionAdmin.TopicDefinition(topic, null, null, changes)), List.of(), List.of());
        assertThat(admin.topics().settings(topic).attributes()).containsOnlyKeys("retention.time", "retention.size");
    }

    @OnEachEngine
    void extendingALeaseChangesNeitherItsAgeNorItsStanding(Setup setup) {
        open(setup, 1);
        send("hangs");
        Lease lease = receive(group);
        eventually(() -> assertThat(admin.offsets().inFlight(group, 1)).hasSize(1));
        OffsetAdmin.Given before = admin.offsets().inFlight(group, 1).get(0);

        lease.extend(HOUR.multipliedBy(2));

        eventually(() ->
                assertThat(admin.offsets().inFlight(group, 1).get(0).until()).isAfter(before.until()));
        assertThat(admin.offsets().inFlight(group, 1).get(0))
                .extracting("standing", "since")
                .containsExactly(OffsetAdmin.LeaseState.HELD, before.since());
        assertThat(admin.offsets().previewSkip(group, topic, 0, 0)).isEqualTo(new OffsetAdmin.Skip(0, 1));
        assertRejected("illegal", "offset: 7", () -> admin.offsets().previewSkip(group, topic, 0, 7));
        admin.offsets().skip(group, topic, 0, 0);
        eventually(() -> assertThat(admin.offsets().inFlight(group, 1)).isEmpty());
    }

    @OnEachEngine
    void anImportNeitherEndsAPauseNorIgnoresAnEdit(Setup setup) {
        open(setup, 1);
        Function<Boolean, ScheduleAdmin.Schedule> schedule = isPaused -> new ScheduleAdmin.Schedule(
                topic, null, HOUR.toMillis(), 0, MissedTicks.LATEST, isPaused, topic, Map.of(), new byte[1]);
        admin.groups().put(group, new GroupAdmin.Change(false, null, null, null, null, null));
        admin.schedules().put(schedule.apply(true));
        var running = new DefinitionAdmin.GroupDefinition(group, true, null, null, 7, null, null);

        DefinitionAdmin.Imported imported = admin.definitions()
                .load(new DefinitionAdmin.Document(
                        1, List.of(), List.of(running), List.of(schedule.apply(false)), List.of(), List.of()));

        assertThat(imported.skipped()).hasSize(2).allMatch(note -> note.contains("stays paused"));
        assertThat(admin.groups().settings(group))
                .extracting("consumeEnabled", "retriesMax")
                .containsExactly(false, 7);
        assertThat(admin.schedules().delete(topic).schedule().paused()).isTrue();
        var edited = new DefinitionAdmin.TopicDefinition(topic, 6, null, null, 1);
        assertRejected("illegal", "totalPartitions: 1", () -> load(List.of(edited), List.of(), List.of()));
    }

    @OnEachEngine
    void aRejectedImportChangesNothingWhateverItsLastEntryIs(Setup setup) {
        open(setup, 1);
        var valid = new DefinitionAdmin.TopicDefinition(topic, 5, null, null);
        var typo = new DefinitionAdmin.TopicDefinition(topic + "2", 5, null, Map.of("retention.time", "soon"));
        var unknown = new DefinitionAdmin.GroupDefinition(group, null, null, null, null, null, Map.of("colour", "red"));
        var cron = new ScheduleAdmin.CronTiming("61 * * * *", CronForm.UNIX, "UTC");
        var never =
                new ScheduleAdmin.Schedule(topic, cron, 0, 0, MissedTicks.LATEST, true, topic, Map.of(), new byte[1]);

        assertRejected("illegal", "soon", () -> load(List.of(valid, typo), List.of(), List.of()));
        assertRejected("illegal", "twice", () -> load(List.of(valid, valid), List.of(), List.of()));
        assertRejected("illegal", "colour", () -> load(List.of(valid), List.of(unknown), List.of()));
        assertRejected("illegal", "61", () -> load(List.of(valid), List.of(), List.of(never)));
        assertThat(admin.topics().get(topic).partitions()).isEqualTo(1);
    }

    private DefinitionAdmin.Imported load(
            List<DefinitionAdmin.TopicDefinition> topics,
            List<DefinitionAdmin.GroupDefinition> groups,
            List<ScheduleAdmin.Schedule> schedules) {
        return admin.definitions()
                .load(new DefinitionAdmin.Document(1, topics, groups, schedules, List.of(), List.of()));
    }

    private List<String> send(String... bodies) {
        return Stream.of(bodies)
                .map(body ->
                        mq.send(Message.to(topic).key(topic + body).body(body)).id())
                .toList();
    }

    private List<String> deadLetters(String... bodies) {
        List<String> ids = send(bodies);
        ids.forEach(id -> receive(group).deadLetter());
        eventually(() -> assertThat(admin.groups().get(group).deadLetters()).isEqualTo(bodies.length));
        return ids;
    }

    private Lease receive(String name) {
        Receiver receiver = receivers.computeIfAbsent(
                name, missing -> mq.receiver(name, topic).open());
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> receiver.receive(1, HOUR, Duration.ofSeconds(1)), leases -> !leases.isEmpty())
                .get(0);
    }

    private JobAdmin.Job finished(JobAdmin.Job job) {
        return await().atMost(PATIENCE)
                .until(() -> admin.jobs().get(job.id()), now -> now.state() != JobAdmin.State.RUNNING);
    }

    private List<Double> metric(String name, String label) {
        return admin.monitor().metrics().get(0).families().stream()
                .filter(family -> family.name().equals(name))
                .flatMap(family -> family.samples().stream())
                .filter(sample -> sample.labels().contains('"' + label + '"'))
                .map(MetricsSnapshot.Sample::value)
                .toList();
    }

    private List<String> topics(String text, TopicAdmin.Sort sort) {
        return pages(page -> admin.topics().list(new TopicAdmin.Selection(text, false), sort, page), 1).stream()
                .map(TopicView::name)
                .toList();
    }

    private MessageQuery query(boolean newestFirst, Filter filter, int bodyBytesMax) {
        return new MessageQuery(topic, null, newestFirst, null, null, null, filter, bodyBytesMax);
    }

    private List<MessageView> browse(MessageQuery query) {
        return pages(page -> admin.messages().browse(query, page), 3);
    }

    private static <T> List<T> pages(Function<Page.Request, Page<T>> list, int size) {
        return Page.all(page -> list.apply(new Page.Request(page.after(), size)));
    }

    private static TopicAdmin.Change partitions(int count) {
        return new TopicAdmin.Change(count, null, null, null, null, null);
    }

    private static String text(MessageView message) {
        return new String(message.body(), UTF_8);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).untilAsserted(assertion);
    }

    private static void assertRejected(String code, String detail, ThrowingCallable call) {
        assertThatExceptionOfType(AdminException.class)
                .isThrownBy(call)
                .withMessageContaining(detail)
                .extracting(AdminException::code)
                .isEqualTo(code);
    }
}
