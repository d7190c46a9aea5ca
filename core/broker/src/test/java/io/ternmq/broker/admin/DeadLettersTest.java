package io.ternmq.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.ternmq.admin.DeadLetterAdmin.Action;
import io.ternmq.admin.DeadLetterAdmin.Batch;
import io.ternmq.admin.DeadLetterAdmin.Resolution;
import io.ternmq.admin.DeadLetterAdmin.Selection;
import io.ternmq.admin.DeadLetterAdmin.Summary;
import io.ternmq.admin.JobAdmin.StepOutcome;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.SentMessage;
import io.ternmq.admin.common.DeadLetterTriage;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dead letters in a real shard, whose clock the test turns. */
class DeadLettersTest {
    private static final int SEGMENT_BYTES = 64 * 1024;
    private static final String GROUP = "billing";

    private final AtomicLong passedMs = new AtomicLong();
    private Shard shard;
    private Broker broker;
    private AdminExecutor executor;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        LogSettings log = LogSettings.defaults()
                .withSizes(SEGMENT_BYTES, 0, SEGMENT_BYTES / 4)
                .withCheckpoint(new LogSettings.CheckpointInterval(SEGMENT_BYTES, Long.MAX_VALUE));
        CommittedReplies replies = new CommittedReplies();
        shard = Shard.open(
                ShardSettings.of(log, ShardSettings.Flush.ASYNC),
                DiskDirectory.open(folder),
                this::nowMs,
                this::nanoTime,
                new ShardListener() {
                    @Override
                    public void batchCompleted() {
                        replies.flush();
                    }
                });
        shard.start();
        broker = new Broker(shard, new Membership(this::nanoTime), replies, this::nowMs);
        HostAddress host = HostAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 10_911));
        executor = new AdminExecutor(broker, new ProduceOptions(host, "cluster", true), "broker");
    }

    @AfterEach
    void close() {
        executor.close();
        broker.close();
        shard.close();
    }

    @Test
    void theyStayRedrivenWhenAnotherTopicsRetentionMovesThem() {
        var brief = Map.of("retention.time", "1s");
        call(admin -> admin.topics().put(new TopicConfig("fill", 1, 1, Permission.ALL, false, brief)));
        call(admin -> admin.topics().put(TopicConfig.of("orders", 1)));
        call(admin -> admin.topics().put(TopicConfig.of(Names.deadLetterTopic(GROUP), 1)));
        call(admin -> admin.groups().put(GroupConfig.of(GROUP)));
        for (int i = 0; i < 5; i++) {
            send(Names.deadLetterTopic(GROUP), Map.of(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC, "orders"), 10);
        }
        redrive(0L, 2L);
        moveAll();
        redrive(4L);
        moveAll();

        Summary summary = call(admin -> admin.deadLetters().summaries().get(0));
        assertThat(summary).isEqualTo(new Summary(GROUP, 5, 2));
        assertThat(call(admin -> admin.deadLetters().read(GROUP, 0, true, 10, 0))
                        .items())
                .extracting(letter -> letter.message().offset())
                .containsExactly(1L, 3L);
    }

    @Test
    void aMoveChangesNeitherTheIdThatARedriveNamesNorTheOldestTime() {
        var brief = Map.of("retention.time", "1s");
        call(admin -> admin.topics().put(new TopicConfig("fill", 1, 1, Permission.ALL, false, brief)));
        call(admin -> admin.topics().put(TopicConfig.of("orders", 1)));
        call(admin -> admin.topics().put(TopicConfig.of(Names.deadLetterTopic(GROUP), 1)));
        send(
                Names.deadLetterTopic(GROUP),
                Map.of(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC, "orders", PropertyNames.KEYS, "k"),
                10);
        MessageView letter = firstOf(Names.deadLetterTopic(GROUP));

        moveAll();
        redrive(0L);

        long oldestMs = call(admin -> admin.serverStats().oldestMs());
        assertAll(
                () -> assertThat(oldestMs).isEqualTo(letter.stored().toEpochMilli()),
                () -> assertThat(firstOf("orders").properties())
                        .containsEntry(PropertyNames.REDRIVEN_FROM, letter.offsetId()));
    }

    @Test
    void aPurgeDeletesTheTopicAndItsMarksInOneCommit() {
        String topic = Names.deadLetterTopic(GROUP);
        call(admin -> admin.topics().put(TopicConfig.of("orders", 1)));
        call(admin -> admin.topics().put(TopicConfig.of(topic, 1)));
        send(topic, Map.of(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC, "orders"), 10);
        redrive(0L);
        // The listener runs during the commit that deletes the topic, so its read precedes any later command.
        var hasMarks = new CompletableFuture<Boolean>();
        var marks = DeadLetterMarks.MARKS.key(topic, "broker", "0");
        assertThat(shard.catalog().table().get(marks)).isNotNull();
        shard.catalog().addTopicListener(name -> {
            boolean _ = shard.submit(StateCommand.read(
                    Outcome.ignored(),
                    decision -> hasMarks.complete(decision.state().table().get(marks) != null)));
        });

        call(admin -> admin.deadLetters().purge(GROUP));

        assertThat(hasMarks).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(false);
    }

    private MessageView firstOf(String topic) {
        return call(admin -> admin.messages().byKey(topic, "k", 1, 0)).get(0);
    }

    @Test
    void aBatchSendsAndMarksEveryDeadLetterExceptThoseThatFail() {
        call(admin -> admin.topics().put(TopicConfig.of("orders", 1)));
        call(admin -> admin.topics().put(new TopicConfig("closed", 1, 1, Permission.READ, false, Map.of())));
        call(admin -> admin.topics().put(TopicConfig.of(Names.deadLetterTopic(GROUP), 1)));
        for (String origin : List.of("orders", "orders", "gone", "orders", "closed", "orders")) {
            send(Names.deadLetterTopic(GROUP), Map.of(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC, origin), 10);
        }

        var batch = new Batch(List.of(0L, 1L, 2L, 3L, 3L, 9L, 5L, 4L));
        List<StepOutcome> outcomes = call(admin -> admin.deadLetters().redriveAt(GROUP, batch));

        assertThat(outcomes)
                .extracting(outcome -> outcome.subject() + " " + outcome.problem())
                .containsExactly(
                        "0 null",
                        "1 null",
                        "2 topic 'gone' does not exist",
                        "3 null",
                        "3 it was redriven before",
                        "9 it no longer exists",
                        "5 null",
                        "4 the topic 'closed' is not writable");

        assertThat(messageCount("orders")).isEqualTo(4);
        assertThat(call(admin -> admin.deadLetters().read(GROUP, 0, true, 10, 0))
                        .items())
                .extracting(letter -> letter.message().offset())
                .containsExactly(2L, 4L);
    }

    @Test
    void anySubsetIsResolvedInAnyOrderAndItsMarksGoWithTheOldest() {
        String topic = Names.deadLetterTopic(GROUP);
        int count = 2 * ResolvedPages.PAGE_OFFSETS + 100;
        call(admin -> admin.topics().put(TopicConfig.of("orders", 1)));
        call(admin -> admin.topics().put(TopicConfig.of(topic, 1)));
        var random = new Random(7);
        int[] counts = new int[4];
        for (int i = 0; i < count; i++) {
            int kind = i == 0 ? 3 : random.nextInt(3);
            counts[kind]++;
            send(
                    topic,
                    Map.of(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC, "orders", PropertyNames.FAILURE, "error " + kind),
                    10);
        }

        long left = count;
        for (int kind = 0; kind < counts.length; kind++) {
            assertThat(shard.catalog().table().count(ResolvedPages.PAGES)).isEqualTo(kind == 0 ? 0 : 3);
            assertThat(resolve(kind == 1 ? Action.REDRIVE : Action.DISCARD, "error " + kind))
                    .isEqualTo(counts[kind]);
            assertThat(resolve(Action.REDRIVE, "error " + kind)).isZero();
            left -= counts[kind];
            assertThat(this.<List<Summary>>call(admin -> admin.deadLetters().summaries()))
                    .containsExactly(new Summary(GROUP, count, left));
        }

        assertThat(messageCount("orders")).isEqualTo(counts[1]);
        assertThat(shard.catalog().table().count(ResolvedPages.PAGES)).isOne();
        try (var scratch = new ReadScratch()) {
            assertThat(RedriveFloor.of(shard, call(admin -> admin.shard().topic(topic)), scratch))
                    .isEqualTo(count);
        }
        call(admin -> admin.deadLetters().purge(GROUP));
        assertThat(shard.catalog().table().count(ResolvedPages.PAGES)).isZero();
    }

    private long resolve(Action action, String error) {
        var selection = new Selection(error, null, null, null, MessageQuery.Filter.ALL, 0, false);
        var count = new AtomicLong();
        return call(admin -> {
            DeadLetterTriage.plan(admin.deadLetters(), GROUP, null, selection, null, counted -> {})
                    .run(
                            admin.deadLetters(),
                            Resolution.of(action, null),
                            700,
                            step -> count.addAndGet(step.resolvedCount()));
            return count.get();
        });
    }

    @Test
    void aSequenceOfSendsEndsAtTheFirstThatTheShardRejects() {
        call(admin -> admin.topics().put(TopicConfig.of("orders", 1)));
        AppendRule rejecting = new AppendRule() {
            @Override
            public boolean admits(Command command, Decision decision) {
                command.reject(ErrorCode.ILLEGAL, "not this one");
                return false;
            }

            @Override
            public void appended(EncodedMessage message, Decision decision) {}
        };
        InternalProducer producer = call(admin -> admin.shard().producer());
        var message = new ResendRequest("orders", Map.of(), new byte[10], 0, 0, nowMs());
        var sends = new SendSequence();
        List.of(message, message.with(rejecting), message).forEach(each -> sends.start(producer, each));
        var reported = new AtomicLong();

        assertThatThrownBy(() -> sends.await(reported::incrementAndGet)).hasMessageContaining("not this one");

        assertThat(reported).hasValue(1);
        assertThat(messageCount("orders")).isEqualTo(1);
    }

    private long messageCount(String topic) {
        return call(admin -> admin.shard().messageCount(admin.shard().topic(topic)));
    }

    private void redrive(Long... offsets) {
        call(admin -> admin.deadLetters().redriveAt(GROUP, new Batch(List.of(offsets))));
    }

    private void moveAll() {
        long end = shard.reader().endPosition();
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    send("fill", Map.of(), SEGMENT_BYTES / 2);
                    passedMs.addAndGet(10_000);
                    return shard.stats().startPosition() >= end;
                });
    }

    private void send(String topic, Map<String, String> properties, int bytes) {
        SentMessage _ = call(admin ->
                admin.shard().producer().send(new ResendRequest(topic, properties, new byte[bytes], 0, 0, nowMs())));
    }

    private <T> T call(Function<AdminService, T> request) {
        return executor.callAs(Principal.OWNER, request);
    }

    private long nowMs() {
        return 1_700_000_000_000L + passedMs.get();
    }

    private long nanoTime() {
        return 1_000_000 * passedMs.get();
    }
}
