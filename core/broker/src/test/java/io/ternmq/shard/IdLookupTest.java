package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.KeySearch;
import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.record.QueuesTrimmed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages are found by their ids, although consecutive ids of a batch share one entry in the key index. */
class IdLookupTest {
    private static final String TOPIC = "orders";

    private final FaultyDisk disk = new FaultyDisk(7);
    private ShardFixture shard =
            new ShardFixture(disk::root, LogSettings.defaults().withKeyRunEntries(255));
    private final ReadScratch scratch = new ReadScratch();

    @AfterEach
    void close() {
        shard.close();
        scratch.close();
    }

    @Test
    void aBatchOfCountedIdsNeedsTwoIndexEntriesPerRange() {
        shard.topic(TOPIC, 1);

        send(ids(0, 512));

        assertThat(shard.shard().keys().appendedCount()).isEqualTo(4);
        assertEachMessageIsFound();
        assertThat(find(id(512))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void randomBatchesAreFoundBeforeAndAfterARestart(int seed) {
        var random = new Random(seed);
        // Deduplication skips messages inside a range, and writes control records between the others.
        Map<String, String> attributes =
                seed % 2 == 0 ? Map.of() : Map.of(TopicSetting.DEDUPLICATION_WINDOW.key(), "10m");
        var _ = shard.ask(ShardFixture.put(TOPIC, 1, attributes));
        for (int batch = 0; batch < 12; batch++) {
            List<Map<String, String>> messages = new ArrayList<>();
            int number = random.nextInt(1_000);
            for (int left = 1 + random.nextInt(60); left > 0; left--) {
                number = Math.max(0, number + random.nextInt(12) - 1);
                messages.add(
                        switch (random.nextInt(30)) {
                            case 0 -> Map.of("UNIQ_KEY", id(number), "KEYS", "k");
                            case 1 -> Map.of("UNIQ_KEY", id(number), "TAGS", "t");
                            case 2 -> Map.of("UNIQ_KEY", id(number).substring(0, 31) + "z");
                            case 3 -> Map.of();
                            default -> Map.of("UNIQ_KEY", id(number));
                        });
            }
            send(messages);
            shard.maintain();
        }

        assertEachMessageIsFound();
        shard.restartRandomly(random, disk);
        assertEachMessageIsFound();
    }

    @Test
    void theRestOfARangeIsFoundAfterItsStartWasDeleted() {
        shard.topic(TOPIC, 1);
        send(ids(0, 10));

        var trimmed = new QueuesTrimmed(TOPIC, List.of(new QueuesTrimmed.First(0, 5)));
        assertThat(shard.shard().submit(new InternalCommand(decision -> decision.append(trimmed))))
                .isTrue();
        shard.work();

        assertThat(IntStream.range(0, 10).filter(number -> !find(id(number)).isEmpty()))
                .containsExactly(5, 6, 7, 8, 9);
    }

    @Test
    void aCorruptMessageIsReportedAndDoesNotHideTheRestOfItsRange() {
        shard.topic(TOPIC, 1);
        send(ids(0, 5));
        long indexed = find(id(1)).get(0);

        disk.flipBit("log/" + "0".repeat(20) + ".log", indexed, 0);

        assertThat(IntStream.range(0, 5).filter(number -> !find(id(number)).isEmpty()))
                .containsExactly(0, 2, 3, 4);
        assertThat(shard.log().corruptionCount()).isOne();
    }

    private void send(List<Map<String, String>> messages) {
        assertThat(new Sender(shard, false).send(TOPIC, "body", messages).offsets)
                .hasSameSizeAs(messages);
    }

    private void assertEachMessageIsFound() {
        Map<String, List<Long>> stored = new LinkedHashMap<>();
        for (Map.Entry<String, Long> message : shard.read(
                TOPIC, 0, record -> Map.entry(String.valueOf(record.property("UNIQ_KEY")), record.position()))) {
            stored.computeIfAbsent(message.getKey(), absent -> new ArrayList<>())
                    .add(message.getValue());
        }
        assertThat(stored).hasSizeGreaterThan(50);
        stored.forEach((id, positions) -> assertThat(find(id))
                .as(id)
                .containsExactlyInAnyOrderElementsOf(positions)
                .isSortedAccordingTo(Comparator.reverseOrder()));
    }

    private List<Long> find(String id) {
        var search = new KeySearch(shard.shard().keys(), shard.shard().reader(), scratch);
        return LongStream.of(search.find(TOPIC, id, 0, Long.MAX_VALUE, 100))
                .filter(position -> hasId(position, id))
                .boxed()
                .toList();
    }

    private boolean hasId(long position, String id) {
        return shard.shard()
                .reader()
                .readAt(
                        position,
                        (buffer, index, length, offset) -> id.equals(
                                new MessageRecord().wrap(buffer, index, length).property("UNIQ_KEY")),
                        scratch);
    }

    private static List<Map<String, String>> ids(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(number -> Map.of("UNIQ_KEY", id(number)))
                .toList();
    }

    private static String id(int number) {
        return "7F0000010A2B18B4AAC2%012X".formatted(number);
    }
}
