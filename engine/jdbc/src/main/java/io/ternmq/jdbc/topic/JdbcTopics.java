package io.ternmq.jdbc.topic;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.common.BoundedDeletion;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.engine.StaleRouteException;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.sql.Statements.RowReader;
import io.ternmq.jdbc.sql.TopicSize;
import io.ternmq.jdbc.state.DeclaredGroupRows;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.jdbc.state.OwnerEntries;
import io.ternmq.protocol.message.PropertyNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The catalog of topics and groups. Entries in use are cached, and topics are refreshed at each heartbeat.
 * Thread-safe.
 */
public final class JdbcTopics {

    public static final String BROKER = "database";

    /** Retries after the first delivery. */
    public static final int RETRIES = 16;

    private static final int PARTITIONS_MAX = 1_024;
    private static final int CACHED_MAX = 10_000;
    private static final Pattern ORIGIN = Pattern.compile("(\\d{1,9}):\\d+");

    private final Session session;
    private final Dialect dialect;
    private final int partitions;
    private final StoredAttributes topicAttributes;
    private final StoredAttributes groupAttributes;
    private final FenceRows fences;
    private final EmptiedTables emptied;
    private final Map<String, JdbcTopic> known = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<List<Partition>>> writable = new ConcurrentHashMap<>();
    private final GroupCache groups = new GroupCache(2 * CatalogLimit.GROUPS.max());

    /** @param partitions the partition count of auto-created topics */
    public JdbcTopics(Session session, Dialect dialect, int partitions, LongSupplier nanoTime) {
        this.session = session;
        this.dialect = dialect;
        this.partitions = partitions;
        this.topicAttributes = new StoredAttributes(dialect, StoredAttributes.TOPICS);
        this.groupAttributes = new StoredAttributes(dialect, StoredAttributes.GROUPS);
        this.fences = new FenceRows(dialect);
        this.emptied = new EmptiedTables(dialect, this, nanoTime);
    }

    /** Sets what runs when the tables are found {@linkplain EmptiedTables emptied}, before the catalog is restored. */
    public void onEmptied(Runnable listener) {
        emptied.setListener(listener);
    }

    /** Restores the catalog if the tables were emptied, on the thread that holds the connection. */
    public void restoreIfEmptied(Connection connection) throws SQLException {
        emptied.check(connection);
    }

    List<JdbcTopic> cachedTopics() {
        return List.copyOf(known.values());
    }

    List<Group> cachedGroups() {
        return groups.all();
    }

    /** Reads a topic or group. If it is not the cached one, the tables may have been emptied, and are restored first. */
    private <T> List<T> readRestored(Connection connection, Session.Work<List<T>> query, Predicate<T> isCached)
            throws SQLException {
        int before = emptied.restorations();
        List<T> rows = query.run(connection);
        if (rows.isEmpty() || !isCached.test(rows.get(0))) {
            emptied.check(connection);
        }
        return emptied.restorations() == before ? rows : query.run(connection);
    }

    /** Returns a topic's writable partitions in order, creating the topic if needed. */
    public CompletableFuture<List<Partition>> writable(String name) {
        CompletableFuture<List<Partition>> cached = writable.get(name);
        if (cached != null) {
            return cached;
        }
        return getOrCreate(name).thenApply(JdbcTopic::writablePartitions);
    }

    /** Returns the cached topic, or null if it does not exist or is not cached. */
    public @Nullable JdbcTopic cached(String name) {
        return known.get(name);
    }

    /**
     * Returns the cached partition.
     *
     * @throws InvalidRequestException if it does not exist or its topic is not cached
     */
    public JdbcPartition part(Partition partition) {
        return topicOf(partition).parts().get(partition.id());
    }

    /** Returns the cached topic of a partition, or throws like {@link #part}. */
    public JdbcTopic topicOf(Partition partition) {
        JdbcTopic topic = known.get(partition.topic());
        if (topic == null
                || partition.id() < 0
                || partition.id() >= topic.parts().size()) {
            throw new InvalidRequestException("partition: " + partition + " (expected: one that exists)");
        }
        return topic;
    }

    /**
     * Returns what the database has to confirm when it stores an ordered send; null for any other send.
     *
     * @param routeSize see {@link io.ternmq.engine.OutgoingMessage#routeSize}
     * @throws StaleRouteException if the cached topic has another partition count
     */
    public @Nullable TopicSize size(Partition partition, int routeSize) {
        if (routeSize == 0) {
            return null;
        }
        JdbcTopic topic = topicOf(partition);
        if (routeSize != Math.min(topic.writable(), topic.parts().size())) {
            throw new StaleRouteException("the partition count of the topic '" + topic.name() + "' has changed from "
                    + routeSize + " to " + topic.writable());
        }
        return new TopicSize(topic.id(), topic.writable());
    }

    public CompletableFuture<JdbcTopic> getOrCreate(String name) {
        return getOrCreate(name, false);
    }

    /** Like {@link #getOrCreate(String)}, but fails rather than exceed the {@link CatalogLimit}. */
    public CompletableFuture<JdbcTopic> getOrCreateWithinLimit(String name) {
        return getOrCreate(name, true);
    }

    private CompletableFuture<JdbcTopic> getOrCreate(String name, boolean isLimited) {
        JdbcTopic cached = known.get(name);
        if (cached != null) {
            return CompletableFuture.completedFuture(cached);
        }
        try {
            JdbcNames.checkTopic(name);
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(e);
        }
        return session.submit("creating topic '" + name + "'", connection -> {
            JdbcTopic found = load(connection, name);
            if (found != null) {
                return found;
            }
            int count = JdbcNames.isOfGroup(name) ? 1 : partitions;
            if (isLimited) {
                CatalogLimit.PARTITIONS.requireCapacity(connection, dialect, count);
            }
            var _ = insertTopic(connection, name, count);
            insertStoredPartitions(connection, name);
            return loadCreated(connection, name);
        });
    }

    /** Like {@link #find}, but runs no SQL if the topic is cached. */
    public CompletableFuture<Optional<JdbcTopic>> findCached(String name) {
        JdbcTopic cached = known.get(name);
        return cached == null ? find(name) : CompletableFuture.completedFuture(Optional.of(cached));
    }

    /** Loads a topic from the database; empty if it does not exist. */
    public CompletableFuture<Optional<JdbcTopic>> find(String name) {
        return session.submit("loading topic '" + name + "'", connection -> refresh(connection, name));
    }

    /**
     * Creates a topic or changes its partition count. If the count is reduced, the surplus partitions accept no more
     * sends but remain readable.
     *
     * @param attributes the attributes to change; an empty value removes one
     */
    public CompletableFuture<JdbcTopic> put(String name, int count, Map<String, String> attributes) {
        try {
            check(name, count);
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(e);
        }
        return session.submit("putting topic '" + name + "'", connection -> put(connection, name, count, attributes));
    }

    /** Creates a topic, or returns empty if it exists. Of several concurrent calls in any processes, one succeeds. */
    public CompletableFuture<Optional<JdbcTopic>> create(String name, int count, Map<String, String> attributes) {
        try {
            check(name, count);
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(e);
        }
        var isOwn = new AtomicBoolean();
        return session.submit("creating topic '" + name + "'", connection -> {
            if (!isOwn.get()) {
                var _ = topicAttributes.checked(Map.of(), attributes);
                CatalogLimit.PARTITIONS.requireCapacity(connection, dialect, count);
                isOwn.set(true); // if the response is lost, the retry must finish the topic, not reject it
                isOwn.set(insertTopic(connection, name, count));
            }
            insertStoredPartitions(connection, name);
            return isOwn.get() ? Optional.of(put(connection, name, count, attributes)) : Optional.empty();
        });
    }

    public static void check(String name, int count) {
        JdbcNames.checkTopic(name);
        if (count < 1 || count > PARTITIONS_MAX) {
            throw new InvalidRequestException("partitions: " + count + " (expected: 1 to " + PARTITIONS_MAX + ")");
        }
    }

    /** Fails if this many more partitions or groups would exceed the {@link CatalogLimit}. */
    public CompletableFuture<Boolean> requireCapacity(int addedPartitions, int addedGroups) {
        return session.submit("counting topics and groups", connection -> {
            if (addedPartitions > 0) {
                CatalogLimit.PARTITIONS.requireCapacity(connection, dialect, addedPartitions);
            }
            if (addedGroups > 0) {
                CatalogLimit.GROUPS.requireCapacity(connection, dialect, addedGroups);
            }
            return true;
        });
    }

    public int defaultPartitions() {
        return partitions;
    }

    private JdbcTopic put(Connection connection, String name, int count, Map<String, String> attributes)
            throws SQLException {
        JdbcTopic existing = load(connection, name);
        Map<String, String> changes =
                topicAttributes.checked(existing == null ? Map.of() : existing.attributes(), attributes);
        // Insert only if needed: even an ignored INSERT uses up ids, and they have only 31 bits.
        if (existing == null || existing.parts().size() < count) {
            int added = existing == null ? count : count - existing.parts().size();
            CatalogLimit.PARTITIONS.requireCapacity(connection, dialect, added);
            var _ = insertTopic(connection, name, count);
            insertPartitions(connection, name, count);
        }
        JdbcTopic topic = loadCreated(connection, name);
        if (topic.writable() != count) {
            fences.resize(connection, topic.id(), count);
        } else if (changes.isEmpty()) {
            return topic;
        }
        topicAttributes.change(connection, topic.id(), changes);
        JdbcTopic changed = loadCreated(connection, name);
        emptied.lostTopics.remove(name);
        return changed;
    }

    /** Stores a topic's permission, on the thread that holds the connection. */
    public void setReadOnly(Connection connection, String name, boolean isReadOnly) throws SQLException {
        int id = loadCreated(connection, name).id();
        topicAttributes.change(connection, id, Map.of(JdbcTopic.READ_ONLY, isReadOnly ? "true" : ""));
        var _ = loadCreated(connection, name);
        emptied.lostTopics.remove(name);
    }

    private JdbcTopic loadCreated(Connection connection, String name) throws SQLException {
        JdbcTopic topic = load(connection, name);
        if (topic == null) {
            throw new InvalidRequestException("topic: '" + name + "' was deleted while it was being created");
        }
        return topic;
    }

    /** Returns false if the topic's row exists. A topic becomes visible only once it has partitions. */
    boolean insertTopic(Connection connection, String name, int count) throws SQLException {
        return dialect.insertIfAbsent(
                connection, "INSERT INTO tern_topic (name, partitions) VALUES (?, ?)", name, count);
    }

    /** Uses the partition count in the topic's row, which another process may have inserted first. */
    void insertStoredPartitions(Connection connection, String name) throws SQLException {
        String select = "SELECT partitions FROM tern_topic WHERE name = ?";
        for (int count : dialect.query(connection, select, row -> row.getInt(1), name)) {
            insertPartitions(connection, name, count);
        }
    }

    private void insertPartitions(Connection connection, String name, int count) throws SQLException {
        // Insert all partitions in one statement. A process that saw only some of them would route keys differently
        // from other processes.
        String part = dialect.isMySql()
                ? "INSERT INTO tern_part (topic, no, log, first, earlier, next) SELECT t.id, n.no, l.number, 0, '', 0"
                : "INSERT INTO tern_part (topic, no, log, first, earlier) SELECT t.id, n.no, l.number, 0, ''";
        String numbers = dialect.isMySql()
                ? IntStream.range(0, count)
                        .mapToObj(no -> "SELECT " + no + " AS no")
                        .collect(Collectors.joining(" UNION ALL "))
                : "SELECT generate_series(0, " + (count - 1) + ") AS no";
        dialect.insertIfAbsent(
                connection,
                part + " FROM tern_topic t CROSS JOIN (SELECT max(number) AS number FROM tern_logs) l" + " CROSS JOIN ("
                        + numbers + ") n WHERE t.name = ? ORDER BY n.no",
                name);
    }

    /**
     * Deletes a topic. Its messages become unreachable, and {@link DeletedPartitions} deletes their rows later.
     *
     * @return false if it did not exist
     */
    public CompletableFuture<Boolean> delete(String name) {
        return delete(name, null);
    }

    /** Like {@link #delete(String)}, but fails if the topic has more stored and waiting messages than the bound. */
    public CompletableFuture<Boolean> deleteWithin(BoundedDeletion bound) {
        return delete(bound.topic(), bound);
    }

    private CompletableFuture<Boolean> delete(String name, @Nullable BoundedDeletion bound) {
        return session.submit("deleting topic '" + name + "'", connection -> {
            JdbcTopic topic = load(connection, name);
            if (topic == null) {
                return false;
            }
            var discards = new DiscardRows(dialect);
            long owedCount = discards.owedBy(connection, topic);
            long waitingCount = 0;
            boolean deleted = bound == null
                    ? deleteRow(connection, topic)
                    : SqlTransaction.run(connection, open -> deleteRowsWithin(open, topic, bound));
            for (JdbcPartition part : topic.parts()) {
                dialect.update(connection, "DELETE FROM tern_part WHERE id = ?", part.id());
                waitingCount +=
                        dialect.deleteUnlocked(connection, "tern_waiting", List.of("seq"), "part = " + part.id());
                deleteProgress(connection, "part = " + part.id());
                new FailureRows(dialect).deletePartition(connection, part.id());
            }
            topicAttributes.delete(connection, topic.id());
            new OwnerEntries(new EntryRows(dialect)).remove(connection, DefinitionAdmin.Kind.TOPIC, name);
            fences.delete(connection, topic.id());
            evict(name);
            // deleting the topic is how dead letters are purged
            var reason = JdbcNames.isDeadLetterTopic(name) ? DiscardReason.PURGED : DiscardReason.TOPIC_DELETED;
            discards.add(connection, reason, waitingCount + (deleted ? owedCount : 0));
            return deleted;
        });
    }

    private boolean deleteRow(Connection connection, JdbcTopic topic) throws SQLException {
        new DeletedPartitions(dialect).add(connection, topic);
        return dialect.update(connection, "DELETE FROM tern_topic WHERE id = ?", topic.id()) == 1;
    }

    /** Every append locks its partition's row, so none can come between the count and the end of this transaction. */
    private boolean deleteRowsWithin(Connection connection, JdbcTopic topic, BoundedDeletion bound)
            throws SQLException {
        dialect.excludeOrderedWrites(connection, topic.id());
        String parts = "SELECT " + JdbcPartition.COLUMNS
                + " FROM tern_topic t JOIN tern_part p ON p.topic = t.id WHERE t.id = ?";
        String waiting = "SELECT count(*) FROM tern_waiting w JOIN tern_part p ON p.id = w.part"
                + " WHERE p.topic = ? AND w.half IS NULL";
        long count = dialect.number(connection, waiting, topic.id()).orElseThrow();
        for (JdbcPartition part : dialect.query(connection, parts, JdbcPartition::read, topic.id())) {
            count += part.end(connection, dialect) - part.begin();
        }
        if (count > bound.messagesMax()) {
            throw new InvalidRequestException(bound.excess(count));
        }
        boolean deleted = deleteRow(connection, topic);
        for (JdbcPartition part : topic.parts()) {
            dialect.update(connection, "DELETE FROM tern_part WHERE id = ?", part.id());
        }
        return deleted;
    }

    /**
     * Returns whether a row of a retry topic is the retry of a message whose topic was deleted and created again.
     * Partition ids only grow, so an outdated cache never makes this true by mistake.
     */
    public boolean isRetryOfDeleted(Map<String, String> properties) {
        JdbcTopic topic = known.get(properties.getOrDefault(PropertyNames.RETRY_TOPIC, ""));
        return topic != null
                && !properties.containsKey(PropertyNames.DEAD_LETTER_RETRIES) // its origin may be the dead letter
                && partOf(properties.get(PropertyNames.ORIGIN_MESSAGE_ID)).orElse(Integer.MAX_VALUE)
                        < topic.parts().get(0).id();
    }

    /** Counts retries that their group has skipped for {@link #isRetryOfDeleted}. */
    public CompletableFuture<Void> countRetriesOfDeleted(int count) {
        return session.run(
                "counting discarded retries",
                connection -> new DiscardRows(dialect).add(connection, DiscardReason.TOPIC_DELETED, count));
    }

    /**
     * Returns where a retry or dead letter was in its original topic, as {@code PART:POS}; null if unknown. A retry in
     * another group's dead-letter topic is a new message there, and so keeps this in a property of its own.
     */
    public static @Nullable String origin(Map<String, String> properties) {
        String kept = properties.get(PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID);
        return kept == null ? properties.get(PropertyNames.ORIGIN_MESSAGE_ID) : kept;
    }

    /** Returns the partition id of the {@link #origin}. */
    public static OptionalInt originPart(Map<String, String> properties) {
        return partOf(origin(properties));
    }

    private static OptionalInt partOf(@Nullable String position) {
        Matcher origin = ORIGIN.matcher(position == null ? "" : position);
        return origin.matches() ? OptionalInt.of(Integer.parseInt(origin.group(1))) : OptionalInt.empty();
    }

    /** Reloads all cached topics, on the thread that holds the connection. */
    public void refresh(Connection connection) throws SQLException {
        for (String name : List.copyOf(known.keySet())) {
            load(connection, name);
        }
    }

    /** Reloads one topic, on the thread that holds the connection. */
    public Optional<JdbcTopic> refresh(Connection connection, String name) throws SQLException {
        return Optional.ofNullable(load(connection, name));
    }

    private @Nullable JdbcTopic load(Connection connection, String name) throws SQLException {
        record Row(JdbcPartition part, int id, int writable, Map<String, String> attributes) {}
        String select = "SELECT " + JdbcPartition.COLUMNS + ", t.id, t.partitions, " + topicAttributes.column("t.id")
                + " FROM tern_topic t JOIN tern_part p ON p.topic = t.id WHERE t.name = ? ORDER BY p.no";
        RowReader<Row> reader =
                row -> new Row(JdbcPartition.read(row), row.getInt(7), row.getInt(8), StoredAttributes.read(row, 9));
        JdbcTopic cached = known.get(name);
        List<Row> rows = readRestored(
                connection,
                open -> dialect.query(open, select, reader, name),
                row -> cached == null || cached.id() == row.id());
        if (cached != null
                && (rows.isEmpty()
                        || hasLostAll(cached.attributes(), rows.get(0).attributes()))) {
            emptied.lostTopics.add(cached);
        }
        if (rows.isEmpty()) {
            evict(name);
            return null;
        }
        List<JdbcPartition> parts = rows.stream().map(Row::part).toList();
        Row topic = rows.get(0);
        return cache(new JdbcTopic(topic.id(), name, topic.writable(), parts, topic.attributes()));
    }

    private static boolean hasLostAll(Map<String, String> before, Map<String, String> attributes) {
        return attributes.isEmpty() && !before.isEmpty();
    }

    private JdbcTopic cache(JdbcTopic topic) {
        if (known.size() >= CACHED_MAX) {
            known.clear();
            writable.clear();
        }
        known.put(topic.name(), topic);
        writable.put(topic.name(), CompletableFuture.completedFuture(topic.writablePartitions()));
        return topic;
    }

    private void evict(String name) {
        known.remove(name);
        writable.remove(name);
    }

    public CompletableFuture<Group> getOrCreateGroup(String name) {
        return getOrCreateGroup(name, false);
    }

    /** Like {@link #getOrCreateGroup(String)}, but fails rather than exceed the {@link CatalogLimit}. */
    public CompletableFuture<Group> getOrCreateGroupWithinLimit(String name) {
        return getOrCreateGroup(name, true);
    }

    private CompletableFuture<Group> getOrCreateGroup(String name, boolean isLimited) {
        Group cached = groups.get(name);
        if (cached != null) {
            return CompletableFuture.completedFuture(cached);
        }
        try {
            JdbcNames.checkGroup(name);
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(e);
        }
        return session.submit(
                "creating group '" + name + "'", connection -> loadOrCreateGroup(connection, name, isLimited));
    }

    /** Reloads a group or creates it, on the thread that holds the connection. */
    public Group loadOrCreateGroup(Connection connection, String name) throws SQLException {
        return loadOrCreateGroup(connection, name, false);
    }

    private Group loadOrCreateGroup(Connection connection, String name, boolean isLimited) throws SQLException {
        Group found = loadGroup(connection, name);
        if (found == null) {
            if (isLimited) {
                CatalogLimit.GROUPS.requireCapacity(connection, dialect, 1);
            }
            dialect.insertIfAbsent(
                    connection, "INSERT INTO tern_grp (name, attempts) VALUES (?, ?)", name, 1 + RETRIES);
            found = loadGroup(connection, name);
        }
        if (found == null) {
            throw new InvalidRequestException("group: '" + name + "' was deleted while it was being created");
        }
        return found;
    }

    /** Reloads a group, on the thread that holds the connection. */
    public void refreshGroup(Connection connection, String name) throws SQLException {
        loadGroup(connection, name);
    }

    /** Returns whether a cached group is paused, going by its settings when it was last loaded. */
    public boolean isPaused(String name, long nowMs) {
        Group group = groups.get(name);
        return group != null && group.isPaused(nowMs);
    }

    /** Returns the id of a cached group, or 0. */
    public int cachedGroupId(String name) {
        Group group = groups.get(name);
        return group == null ? 0 : group.id();
    }

    /** Loads a group from the database; empty if it does not exist. */
    public CompletableFuture<Optional<Group>> findGroup(String name) {
        return session.submit(
                "loading group '" + name + "'", connection -> Optional.ofNullable(loadGroup(connection, name)));
    }

    /**
     * Creates or changes a group.
     *
     * @param attempts the maximum number of deliveries of a message; 0 keeps the current value
     * @param attributes the attributes to change; an empty value removes one
     */
    public CompletableFuture<Group> putGroup(String name, int attempts, Map<String, String> attributes) {
        String operation = "putting group '" + name + "'";
        return session.submit(operation, connection -> {
                    Group stored = loadGroup(connection, name);
                    return groupAttributes.checked(stored == null ? Map.of() : stored.attributes(), attributes);
                })
                .thenCompose(changes -> getOrCreateGroupWithinLimit(name)
                        .thenCompose(group -> session.submit(operation, connection -> {
                            if (attempts > 0) {
                                String update = "UPDATE tern_grp SET attempts = ? WHERE id = ?";
                                dialect.update(connection, update, attempts, group.id());
                            }
                            groupAttributes.change(connection, group.id(), changes);
                            refreshGroup(connection, name);
                            emptied.lostGroups.remove(name);
                            return current(group);
                        })));
    }

    /**
     * Returns the group with its latest known settings. Returns the argument if the group is not cached or has been
     * deleted.
     */
    public Group current(Group group) {
        Group cached = groups.get(group.name());
        return cached != null && cached.id() == group.id() ? cached : group;
    }

    private @Nullable Group loadGroup(Connection connection, String name) throws SQLException {
        Group cached = groups.get(name);
        List<Group> found = readRestored(
                connection,
                open -> dialect.query(open, Group.select(dialect) + "g.name = ?", Group::read, name),
                group -> cached == null || cached.id() == group.id());
        if (cached != null
                && (found.isEmpty()
                        || hasLostAll(cached.attributes(), found.get(0).attributes()))) {
            emptied.lostGroups.add(cached);
        }
        if (found.isEmpty()) {
            groups.remove(name);
            return null;
        }
        groups.put(found.get(0));
        return found.get(0);
    }

    /**
     * Deletes a group and its progress.
     *
     * @return false if it did not exist
     */
    public CompletableFuture<Boolean> deleteGroup(String name) {
        return deleteGroup(name, null);
    }

    /** @param unusedSinceMs the group stays if it may have been used later; null to delete it anyway */
    public CompletableFuture<Boolean> deleteGroup(String name, @Nullable Long unusedSinceMs) {
        return session.submit("deleting group '" + name + "'", connection -> {
            Group group = loadGroup(connection, name);
            var use = new GroupUseRows(dialect);
            if (group == null || (unusedSinceMs != null && !use.removeIfUnused(connection, group, unusedSinceMs))) {
                return false;
            }
            use.remove(connection, group);
            var discards = new DiscardRows(dialect);
            long owedCount = discards.owedTo(connection, group);
            groups.remove(name);
            boolean deleted = dialect.update(connection, "DELETE FROM tern_grp WHERE id = ?", group.id()) == 1;
            deleteProgress(connection, "grp = " + group.id());
            new FailureRows(dialect).deleteGroup(connection, group.id());
            groupAttributes.delete(connection, group.id());
            new DeclaredGroupRows(new EntryRows(dialect)).remove(connection, name);
            new OwnerEntries(new EntryRows(dialect)).remove(connection, DefinitionAdmin.Kind.GROUP, name);
            dialect.update(
                    connection,
                    "DELETE FROM tern_entry WHERE space = ? AND name = ?",
                    Group.PERMITS_SPACE,
                    Integer.toString(group.id()));
            discards.add(connection, DiscardReason.GROUP_DELETED, deleted ? owedCount : 0);
            return deleted;
        });
    }

    /**
     * Deletes a group's progress in one topic.
     *
     * @return the backlog that the group gives up; empty if it did not consume the topic
     */
    public CompletableFuture<OptionalLong> removeTopic(Group group, String name) {
        return session.submitChange("removing topic '" + name + "' from group '" + group.name() + "'", connection -> {
            JdbcTopic topic = load(connection, name);
            var discards = new DiscardRows(dialect);
            Map<Integer, Long> offsets = topic == null
                    ? null
                    : discards.committed(connection, topic.id()).get(group.name());
            if (topic == null || offsets == null) {
                return OptionalLong.empty();
            }
            long owedCount = 0;
            for (JdbcPartition part : topic.parts()) {
                owedCount += DiscardRows.unconsumed(part, part.end(connection, dialect), offsets);
            }
            String ids = topic.parts().stream()
                    .map(part -> Integer.toString(part.id()))
                    .collect(Collectors.joining(", "));
            deleteProgress(connection, "grp = " + group.id() + " AND part IN (" + ids + ")");
            for (int part : offsets.keySet()) {
                new FailureRows(dialect).delete(connection, group.id(), part);
            }
            discards.add(connection, DiscardReason.GROUP_DELETED, owedCount);
            return OptionalLong.of(owedCount);
        });
    }

    /** @param condition on the columns {@code grp} and {@code part} */
    private void deleteProgress(Connection connection, String condition) throws SQLException {
        dialect.deleteUnlocked(connection, "tern_once", Dialect.ONCE_KEY, condition);
        List<String> tables = new ArrayList<>(List.of("tern_claim", "tern_answered", "tern_offer"));
        if (dialect.appendsCheckpoints()) {
            tables.add("tern_note");
        }

        for (String table : tables) {
            dialect.update(connection, "DELETE FROM " + table + " WHERE " + condition);
        }
    }
}
