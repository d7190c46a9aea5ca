package io.ternmq.mqtt.session;

import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.request.Callback;
import io.ternmq.pubsub.HomeRows;
import io.ternmq.pubsub.LoggingCallback;
import io.ternmq.pubsub.PagedMap;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.Publisher;
import io.ternmq.pubsub.RetainedRef;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the index of retained messages in sync with the shards, and frees the retained messages of deleted topics.
 * This cleanup only saves space: messages of deleted topics are not delivered even before it runs.
 *
 * <p>When the rows take too much heap, it moves them to the pages, cycling through the names in order. The pages are
 * written first and the rows removed afterwards, and a row overrides the pages, so a crash in between changes nothing.
 * Event loop only.
 */
final class RetainedMessages {
    /** Limits one command to about a megabyte of records. */
    private static final int COMMAND_CHARS_MAX = 512 * 1024;

    private static final int ROW_CHARS = 256;
    private static final int SLICES_PER_STEP = 16;

    private final SessionContext context;
    private final Publisher publisher;
    private final PagedMap pages;
    private final RetainedIndex index;
    private final ResidentLimit limit;

    /** The shards that may have index entries on disk, as recorded by {@link HomeRows#PAGED}. */
    private final BitSet pagedShards = new BitSet();

    /**
     * Whether the next sweep must look for retained messages of deleted topics. Volatile because the shard thread also
     * sets it. Initially true, because a topic may have been deleted while MQTT was not running.
     */
    private volatile boolean isDue = true;

    private boolean isCleaning;
    private boolean isPaging;

    /** Set when moving index entries to disk fails, and cleared by the next sweep. */
    private boolean isPagingPaused;

    private String pagingFrom = "";

    RetainedMessages(SessionContext context) {
        PubSub pubSub = context.pubSub();
        this.context = context;
        this.publisher = pubSub.publisher();
        this.pages = pubSub.state().openMap("retained");
        this.index = new RetainedIndex(pages, context.account(), context.warnings());
        this.limit = new ResidentLimit(context);
        pubSub.topics().addListener(topic -> {
            if ((MqttRecords.isForApplications(topic)
                            || pubSub.mapping().commonTopics().contains(topic))
                    && pubSub.topics().wasDeleted(topic)) {
                isDue = true;
            }
        });
        load(new HomeRows(0, pubSub.state().table()));
    }

    RetainedIndex index() {
        return index;
    }

    /** Replaces the indexed rows of one shard with those that the shard stores. */
    void load(HomeRows rows) {
        int shard = rows.shard();
        index.removeRows(shard);
        pagedShards.set(shard, rows.isPaged());
        rows.retained().forEach((topic, ref) -> {
            index.onLoaded(ref);
            if (ref.isTombstone()) {
                loadTombstone(topic, ref);
            } else {
                put(shard, topic, ref, () -> {});
            }
        });
    }

    /** A tombstone does not hide the message of another shard. */
    private void loadTombstone(String topic, RetainedRef tombstone) {
        RetainedRef row = index.row(topic);
        if (row == null) {
            index.putRow(topic, tombstone);
            pages.load(topic, () -> {
                RetainedRef paged = lookUp(topic);
                if (paged != null && paged.shard() != tombstone.shard() && tombstone.equals(index.row(topic))) {
                    index.putRow(topic, null);
                    forgetStale(topic, tombstone);
                }
            });
        } else if (row.isTombstone()) {
            put(tombstone.shard(), topic, tombstone, () -> {});
        } else {
            forgetStale(topic, tombstone);
        }
    }

    /**
     * Subscribers see the change at once.
     *
     * @param entry the topic's new retained message or tombstone; null if the shard has removed its row
     * @param next runs once the change also counts toward the limit, which may need a page
     */
    void stored(int shard, String topic, @Nullable RetainedRef entry, Runnable next) {
        if (entry != null) {
            index.onPublished(entry);
        }
        put(shard, topic, entry, () -> {
            page();
            next.run();
        });
    }

    private void put(int shard, String topic, @Nullable RetainedRef entry, Runnable next) {
        RetainedRef row = index.row(topic);
        index.putRow(topic, entry);
        // The topic may have been deleted after the message was stored but before the shard's response arrived here.
        if (entry != null && !entry.isTombstone() && isDeleted(topic, entry)) {
            isDue = true;
        }
        if (row == null) {
            pages.load(topic, () -> {
                removeReplaced(shard, topic, lookUp(topic));
                next.run();
            });
        } else {
            removeReplaced(shard, topic, row);
            next.run();
        }
    }

    /** Returns the topic's entry in its loaded page, and lets its row count. */
    private @Nullable RetainedRef lookUp(String topic) {
        RetainedRef paged = index.paged(topic);
        index.onPaged(topic, paged != null);
        return paged;
    }

    /** A replaced message is in another shard if it was stored before the topic was spread over the shards. */
    private void removeReplaced(int shard, String topic, @Nullable RetainedRef previous) {
        if (previous != null && previous.shard() != shard) {
            if (previous.isTombstone()) {
                forgetStale(topic, previous);
            } else {
                remove(
                        previous.shard(),
                        Map.of(topic, previous),
                        new LoggingCallback<>("the removal of a replaced retained message"));
            }
        }
    }

    private void forgetStale(String topic, RetainedRef tombstone) {
        publisher.forgetRetained(
                tombstone.shard(),
                Map.of(topic, tombstone),
                new LoggingCallback<>("the removal of a replaced tombstone"));
    }

    private boolean isDeleted(String topic, RetainedRef entry) {
        return context.topicIds().isDeleted(TopicName.of(topic).topic(), entry.topicId(), entry.location());
    }

    /** Removes retained messages of one shard, except those that have been replaced. */
    void remove(int shard, Map<String, RetainedRef> expected, Callback<Boolean> callback) {
        Consumer<String> onRemoved = topic -> {
            RetainedRef entry = index.get(topic);
            if (entry != null && entry.equals(expected.get(topic))) {
                boolean hadRow = index.row(topic) != null;
                index.putRow(topic, pagedShards.get(shard) ? entry.tombstone() : null);
                if (!hadRow) {
                    index.onPaged(topic, true);
                }
            }
        };
        publisher.removeRetained(shard, expected, callback.after(stored -> {
            List<String> onDisk = new ArrayList<>();
            for (String topic : expected.keySet()) {
                if (index.row(topic) == null) {
                    onDisk.add(topic);
                } else {
                    onRemoved.accept(topic);
                }
            }
            pages.loadEach(onDisk, onRemoved, () -> {
                page();
                callback.onSuccess(true);
            });
        }));
    }

    /** Call once per second. */
    void sweep() {
        pages.releaseAbandoned();
        if (isDue && !isCleaning) {
            isDue = false;
            isCleaning = true;
            clean("");
        }
        isPagingPaused = false;
        page();
    }

    private void clean(String from) {
        pages.loadAhead(pages.pagesFrom(from).limit(SLICES_PER_STEP), () -> cleanLoaded(from));
    }

    private void cleanLoaded(String from) {
        Map<String, RetainedRef> deleted = new HashMap<>();
        String next = from;
        long chars = 0;
        for (int i = 0;
                i < SLICES_PER_STEP && next != null && pages.isLoaded(next) && chars < COMMAND_CHARS_MAX / 4;
                i++) {
            PagedMap.Slice<RetainedRef> slice = index.from(next);
            next = slice.next();
            for (Map.Entry<String, RetainedRef> entry : slice.entries().entrySet()) {
                if (chars >= COMMAND_CHARS_MAX / 4) {
                    next = entry.getKey();
                    break;
                } else if (isDeleted(entry.getKey(), entry.getValue())) {
                    deleted.put(entry.getKey(), entry.getValue());
                    chars += ROW_CHARS + entry.getKey().length();
                }
            }
        }
        String rest = next;
        inEachShard(deleted, this::remove, isComplete -> {
            if (!isComplete) {
                isDue = true;
            }
            isCleaning = rest != null;
            if (rest != null) {
                context.pubSub().later(1, () -> clean(rest));
            }
        });
    }

    private void page() {
        if (isPaging || isPagingPaused || !limit.isExceeded(index.residentBytes(), !pagedShards.isEmpty())) {
            return;
        }
        isPaging = true;
        pages.loadAhead(index.pagesOfRows(pagingFrom), this::writePages);
    }

    private void writePages() {
        Map<String, RetainedRef> rows = new LinkedHashMap<>();
        PagedMap.Rewrite rewrite = pages.rewrite();
        long excessBytes = index.residentBytes() - limit.targetBytes();
        long chars = 0;
        Iterator<Map.Entry<String, RetainedRef>> candidates =
                index.rowsFrom(pagingFrom).iterator();
        boolean isFromStart = pagingFrom.isEmpty();
        boolean hasFailed = false;
        String missing = null;
        while (candidates.hasNext() && !rewrite.isFull() && chars < Math.min(COMMAND_CHARS_MAX, excessBytes / 2 + 1)) {
            Map.Entry<String, RetainedRef> row = candidates.next();
            RetainedRef ref = row.getValue();
            // Move entries to disk only if their shard is loaded. Other entries may come from a stale replica.
            if (publisher.isLoaded(ref.shard())) {
                if (!pagedShards.get(ref.shard())) {
                    markPaged(ref.shard());
                    return;
                }
                if (!pages.isLoaded(row.getKey())) {
                    missing = row.getKey();
                    break;
                }
                if (!index.isCounted(row.getKey())) {
                    continue; // Its lookup runs later in this task, and must find the entry that it replaces.
                }
                if (rewrite.put(row.getKey(), ref.isTombstone() ? null : RetainedIndex.text(ref))) {
                    rows.put(row.getKey(), ref);
                    chars += ROW_CHARS + row.getKey().length();
                } else {
                    hasFailed = true;
                }
            }
        }
        pagingFrom = missing != null
                ? missing
                : candidates.hasNext() ? candidates.next().getKey() : "";
        if (rows.isEmpty()) {
            // Rows may have left during the load, and that is no reason to pause.
            onPaged(excessBytes < 0 || (!hasFailed && (missing != null || !isFromStart)));
            return;
        }
        rewrite.store(context.pubSub().state().newBatch(), new BackgroundStep(isStored -> {
            if (isStored) {
                rows.forEach((topic, ref) -> index.onPaged(topic, !ref.isTombstone()));
                inEachShard(rows, this::forget, this::onPaged);
            } else {
                onPaged(false);
            }
        }));
    }

    /**
     * Records that the shard has index entries on disk, so that removing a retained message leaves a tombstone. Must be
     * called before the first such entry is written.
     */
    private void markPaged(int shard) {
        publisher.forgetRetained(shard, Map.of(), new BackgroundStep(isStored -> {
            if (isStored) {
                pagedShards.set(shard);
            }
            onPaged(isStored);
        }));
    }

    private void forget(int shard, Map<String, RetainedRef> rows, Callback<Boolean> callback) {
        publisher.forgetRetained(shard, rows, callback.after(stored -> {
            rows.forEach((topic, ref) -> {
                if (ref.equals(index.row(topic))) {
                    index.putRow(topic, null);
                }
            });
            callback.onSuccess(true);
        }));
    }

    private void onPaged(boolean mayContinue) {
        isPaging = false;
        isPagingPaused = !mayContinue;
        page();
    }

    private interface ShardChange {
        void apply(int shard, Map<String, RetainedRef> entries, Callback<Boolean> callback);
    }

    /** @param next receives whether all shards succeeded */
    private static void inEachShard(Map<String, RetainedRef> entries, ShardChange change, Consumer<Boolean> next) {
        Map<Integer, Map<String, RetainedRef>> byShard = new HashMap<>();
        entries.forEach((topic, ref) ->
                byShard.computeIfAbsent(ref.shard(), shard -> new HashMap<>()).put(topic, ref));
        List<Boolean> outcomes = new ArrayList<>();
        byShard.forEach((shard, own) -> change.apply(shard, own, new BackgroundStep(isStored -> {
            outcomes.add(isStored);
            if (outcomes.size() == byShard.size()) {
                next.accept(!outcomes.contains(false));
            }
        })));
        if (byShard.isEmpty()) {
            next.accept(true);
        }
    }
}
