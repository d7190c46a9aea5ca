package io.ternmq.backup;

import io.ternmq.admin.NameEscaping;
import io.ternmq.log.CommitLog;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.shard.OfflineSettings;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Partitioning;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicPart;
import io.ternmq.shard.record.TopicDeleted;
import io.ternmq.shard.record.TopicPut;
import io.ternmq.shard.timer.TimerKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the topics and partitions whose creation a salvaged log lacks, and rebuilds them from their messages.
 * Otherwise the next topic would get their queue numbers, and with those their messages.
 */
final class LostTopics {
    private static final String PLACEHOLDER = "%SALVAGE%";

    private final CommitLog log;
    private final Catalog catalog;
    /** The numbers of the queues that exist, were deleted, or have messages. */
    private final BitSet used = new BitSet();
    /** The numbers of the queues in which a transaction's marker has taken an offset. */
    private final BitSet marked = new BitSet();
    /** By queue number. */
    private final NavigableMap<Integer, Orphan> orphans = new TreeMap<>();

    private final Set<String> timerTargets = new TreeSet<>();
    private final int createdQueueCount;

    private record Orphan(String topic, int queueId) {}

    /** @param opened with a published catalog */
    LostTopics(ShardLog opened) {
        this.log = opened.log();
        this.catalog = opened.catalog();
        this.createdQueueCount = opened.createdQueueCount();
        catalog.topics().forEach(topic -> IntStream.of(topic.reservedQueueNos()).forEach(used::set));
    }

    /** Takes an intact message. Returns whether it is the first of a queue that no topic has. */
    boolean onMessage(int queueNo, MessageRecord message) {
        boolean isOrphan = !used.get(queueNo) && log.nextOffset(queueNo) > 0;
        used.set(queueNo);
        if (isOrphan) {
            orphans.put(queueNo, new Orphan(message.topic(), message.queueId()));
        }
        if (message.topic().equals(Names.TIMER_TOPIC)) {
            timerTargets.add(TimerKey.of(message).topic());
        }
        return isOrphan;
    }

    void onMarker(int queueNo) {
        marked.set(queueNo);
    }

    void onDeleted(TopicDeleted deleted) {
        timerTargets.remove(deleted.topic());
        for (int queueNo : deleted.queueNos()) {
            used.set(queueNo);
            orphans.remove(queueNo);
        }
    }

    /** Appends the topics, under the conditions of {@link OfflineSettings#put}, and returns what is still missing. */
    List<String> rebuild() {
        List<String> missing = new ArrayList<>();
        Map<String, NavigableMap<Integer, Integer>> queuesByTopic = new TreeMap<>();
        orphans.descendingMap().forEach((queueNo, orphan) -> {
            Topic known = catalog.topic(orphan.topic);
            // The partition is taken if the topic was deleted and created again.
            if (!isRebuildable(orphan.topic)
                    || (known != null && known.hasQueue(orphan.queueId))
                    || queuesByTopic
                                    .computeIfAbsent(orphan.topic, name -> new TreeMap<>())
                                    .putIfAbsent(orphan.queueId, queueNo)
                            != null) {
                discard(queueNo);
                missing.add(
                        "up to " + log.nextOffset(queueNo) + " messages of topic " + NameEscaping.unescape(orphan.topic)
                                + ", partition " + orphan.queueId + ", whose creation is lost");
            }
        });
        queuesByTopic.forEach((name, queues) -> missing.add(put(name, queues)));
        marked.stream().filter(queueNo -> !used.get(queueNo)).forEach(this::discard);
        timerTargets.stream()
                .filter(name -> catalog.topic(name) == null && !queuesByTopic.containsKey(name))
                .forEach(name -> missing.add(
                        "topic " + NameEscaping.unescape(name) + "; create it before its delayed messages are due"));
        return missing;
    }

    /** Names the topics of another shard that this one, the metadata shard, neither has nor has rebuilt. */
    List<String> undefinedIn(ShardLog other) {
        return other.catalog().topics().stream()
                .map(Topic::name)
                .filter(name -> Names.isShardedTopic(name)
                        && catalog.topic(name) == null
                        && orphans.values().stream().noneMatch(orphan -> orphan.topic.equals(name)))
                .sorted()
                .map(name -> "the definition of topic " + NameEscaping.unescape(name)
                        + ", which shard 0 lacks; recover its messages with --topic and --salvage")
                .toList();
    }

    /** The server's own topics have fixed shapes, which their messages do not show. */
    private static boolean isRebuildable(String topic) {
        return !Names.isInternalTopic(topic) || Names.isRetryTopic(topic) || Names.isDeadLetterTopic(topic);
    }

    /** Only a topic's record marks a queue number as assigned. */
    private void discard(int queueNo) {
        int[] queueNos = {queueNo};
        OfflineSettings.append(log, new TopicPut(TopicConfig.of(PLACEHOLDER, 1), queueNos));
        OfflineSettings.append(log, new TopicDeleted(PLACEHOLDER, queueNos));
    }

    /** The metadata shard lists the queues in every shard. Another shard gets the list from there again. */
    private TopicPart part(String name, @Nullable Topic known, int[] queueNos) {
        int shards = Names.isShardedTopic(name) ? catalog.shardCount() : 0;
        int count = queueNos.length;
        if (known == null) {
            PartitionMap map = shards == 0 ? null : PartitionMap.uniform(shards, count);
            return new TopicPart(new Partitioning(queueNos[0], map, true, shards > 0), 0, count, true, Fences.NONE);
        }
        PartitionMap before = shards == 0 ? null : catalog.storedPartitionMap(known);
        Partitioning grown = known.partitioning().withMap(before == null ? null : before.filledTo(shards, count));
        return new TopicPart(grown, known.shard(), count, known.part().hasUnifiedQueues(), known.fences());
    }

    /** @param queues queue numbers by id */
    private String put(String name, NavigableMap<Integer, Integer> queues) {
        Topic known = catalog.topic(name);
        int count = Math.max(
                queues.lastKey() + 1, known == null ? 0 : known.config().queueCount());
        int[] queueNos = known == null ? new int[count] : Arrays.copyOf(known.reservedQueueNos(), count);
        for (int id = known == null ? 0 : known.reservedQueueNos().length; id < count; id++) {
            // Queues that are created together have consecutive numbers, and a topic's first number identifies it.
            Map.Entry<Integer, Integer> next = queues.ceilingEntry(id);
            int queueNo = next == null ? -1 : next.getValue() - (next.getKey() - id);
            boolean isOwn = queues.containsKey(id) || (queueNo >= 0 && !used.get(queueNo));
            queueNos[id] = isOwn ? queueNo : Math.max(createdQueueCount, used.length());
            used.set(queueNos[id]);
        }
        TopicConfig before = known == null ? TopicConfig.of(name, count) : known.config();
        OfflineSettings.append(log, new TopicPut(before.withQueues(count), queueNos, part(name, known, queueNos)));
        return "the settings of topic " + NameEscaping.unescape(name) + "; it is rebuilt from its messages, with "
                + count + " partitions, so check their number and its retention";
    }
}
