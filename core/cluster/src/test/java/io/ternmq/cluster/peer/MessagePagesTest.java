package io.ternmq.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cluster.replica.ShardReads;
import io.ternmq.log.LogSettings;
import io.ternmq.log.TurnedClock;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.ShardSettings.Flush;
import io.ternmq.shard.SteppedShard;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.tail.TailCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What one node asks and another answers, without a network between them. */
class MessagePagesTest {
    private static final ShardListener SILENT = new ShardListener() {};

    private final TurnedClock clock = new TurnedClock(1_700_000_000_000L);
    private Shard shard;
    private PeerMessagePages pages;
    private final List<Long> positions = new ArrayList<>();

    @BeforeEach
    void open() throws IOException {
        ShardSettings settings = ShardSettings.of(LogSettings.defaults().withoutBackgroundThread(7), Flush.SYNC);
        ShardLog log = ShardLog.open(settings, new FaultyDisk(1).root().child("shard"), clock, SILENT);
        shard = Shard.lead(settings, log, clock, clock, SILENT);
        pages = new PeerMessagePages(new ShardReads(log::log, log::catalog, () -> true));
        make("a");
        make("b");
    }

    @AfterEach
    void close() {
        shard.close();
    }

    private void make(String topic) {
        var _ = shard.submit(StateCommands.putTopic(TopicConfig.of(topic, 2), new Outcome<Topic>() {
            @Override
            public void onCommitted(Topic made) {}

            @Override
            public void onRejected(ErrorCode errorCode, String detail) {}
        }));
        work();
    }

    private void send(String topic, int queueId, String body) {
        assertThat(SteppedShard.send(shard, topic, queueId, body)).isNotNull();
        work();
    }

    private void work() {
        while (SteppedShard.work(shard) > 0) {
            // until all is done
        }
    }

    private static String body(MessageRecord record) {
        return new String(record.body(), StandardCharsets.UTF_8);
    }

    /** @return where to go on */
    private long read(long from, List<String> topics, List<String> bodies) throws IOException {
        ByteBuffer request = ByteBuffer.wrap(PeerMessagePages.request(TailCursor.at(from), topics));
        assertThat(PeerRequest.of(request)).isEqualTo(PeerRequest.MESSAGES);
        ByteBuffer answer = pages.next(request);
        long end = answer.getLong();
        PeerMessagePages.read(answer, record -> {
            bodies.add(body(record));
            positions.add(record.position());
        });
        return end;
    }

    @Test
    void givesEachMessageOfTheNamedTopicsOnce() throws IOException {
        send("a", 0, "1");
        send("b", 0, "not named");
        send("a", 1, "2");
        List<String> bodies = new ArrayList<>();
        long next = read(0, List.of("a"), bodies);
        assertThat(bodies).containsExactlyInAnyOrder("1", "2");
        assertThat(read(next, List.of("a"), bodies)).isEqualTo(next);
        send("a", 0, "3");
        make("c"); // what is known of queues is looked for again
        long end = read(next, List.of("a"), bodies);
        assertThat(end).isGreaterThan(next);
        assertThat(bodies).hasSize(3).endsWith("3");
        assertThat(read(end + 1_000, List.of("a"), bodies))
                .as("behind the end of the log")
                .isEqualTo(end);
    }

    @Test
    void aQueueThatIsBehindCatchesUpAlone() throws IOException {
        send("a", 0, "held back");
        send("a", 1, "read already");
        long end = read(0, List.of("a"), new ArrayList<>());
        var from = new TailCursor(end, Map.of(shard.catalog().topic("a").queueNo(0), 0L));
        ByteBuffer request = ByteBuffer.wrap(PeerMessagePages.request(from, List.of("a")));
        assertThat(PeerRequest.of(request)).isEqualTo(PeerRequest.MESSAGES);

        ByteBuffer response = pages.next(request);

        assertThat(PeerMessagePages.readCursor(response)).isEqualTo(TailCursor.at(end));
        List<String> bodies = new ArrayList<>();
        PeerMessagePages.read(response, record -> bodies.add(body(record)));
        assertThat(bodies).containsExactly("held back");
    }

    @Test
    void givesThoseOfAllApplicationsWhereNoTopicIsNamed() throws IOException {
        send("a", 0, "1");
        send("b", 0, "2");
        List<String> bodies = new ArrayList<>();
        var _ = read(0, List.of(), bodies);
        assertThat(bodies).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void findsMessagesByPositionAndLeavesOutWhatIsGone() throws IOException {
        send("a", 0, "1");
        send("a", 0, "2");
        var _ = read(0, List.of("a"), new ArrayList<>());
        long[] wanted = {positions.get(0), positions.get(0) + 1, positions.get(1)};
        ByteBuffer request = ByteBuffer.wrap(PeerMessagePages.request(wanted, 0));
        assertThat(PeerRequest.of(request)).isEqualTo(PeerRequest.MESSAGES_AT);
        List<String> found = new ArrayList<>();
        assertThat(PeerMessagePages.read(pages.at(request), 0, (i, record) -> found.add(i + "=" + body(record))))
                .isEqualTo(wanted.length);
        assertThat(found).containsExactly("0=1", "2=2");
    }
}
