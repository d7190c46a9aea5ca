package io.ternmq;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoubleConsumer;
import java.util.function.UnaryOperator;

/**
 * Inspects and manages topics, consumer groups and their messages. Thread-safe. Every operation blocks until its result
 * is known and its change is durable.
 *
 * <p>An operation throws {@link InvalidRequestException} if it is rejected or the caller lacks the right,
 * {@link UnavailableException} if the queue or one of its shards cannot be reached, {@link OutcomeUnknownException} if a
 * change may have taken effect, and {@link UnsupportedException} for a setting that the engine lacks. Apache RocketMQ
 * supports only {@link #topics}, {@link #topic}, {@link #putTopic}, {@link #deleteTopic}, {@link #groups},
 * {@link #deleteGroup}, {@link #lag}, {@link #health} and {@link #reset(String, String, Instant)}.
 */
public interface Admin {

    /**
     * Lists the topics.
     *
     * @return the sorted names, excluding internal topics
     */
    List<String> topics();

    /**
     * Describes a topic.
     *
     * @param name the topic name
     * @return the description, or empty if the topic does not exist
     */
    Optional<TopicDescription> topic(String name);

    /**
     * Returns the number that each partition has in the whole topic, as Kafka's clients, the console and the commands
     * show it. A retried message or a dead letter is stored elsewhere, so these numbers do not apply to it.
     *
     * @param topic the topic name
     * @return an immutable snapshot; empty if the topic does not exist, or is on several brokers of RocketMQ or
     *     TernMQ 0.1, which report no numbers
     */
    default Map<Partition, Integer> partitionNumbers(String topic) {
        throw new UnsupportedException("this implementation does not number partitions");
    }

    /**
     * Creates a topic, or changes the partition count of an existing one. Ordered consumers still get the messages of
     * each ordering group in order.
     *
     * @param name the topic name
     * @param partitions the partition count in each shard, 1 to 1,024; messages in removed partitions stay readable
     */
    void putTopic(String name, int partitions);

    /**
     * Creates or updates a topic with attributes, as in RocketMQ's admin tools. For example, a topic whose
     * {@code message.type} is {@code PRIORITY} delivers the highest {@link Message#priority} first, using one
     * partition per priority.
     *
     * @param name the topic name
     * @param partitions as for {@link #putTopic(String, int)}
     * @param attributes the attributes to set; an empty value removes the attribute, and attributes that are not
     *     listed stay unchanged
     * @throws UnsupportedException on a database whose schema or other processes are too old for attributes
     */
    default void putTopic(String name, int partitions, Map<String, String> attributes) {
        throw unsupported("topic attributes");
    }

    /**
     * Like {@link #putTopic(String, int, Map)}, but counts the partitions of all shards together. A topic can grow to
     * any count. It can shrink only to a count that one limit for each shard leaves.
     *
     * @param name the topic name
     * @param totalPartitions 1 to 65,535; in a database, 1 to 1,024
     * @param attributes as for {@link #putTopic(String, int, Map)}
     * @throws UnsupportedException if the server is RocketMQ
     */
    default void putTopicWithTotal(String name, int totalPartitions, Map<String, String> attributes) {
        throw unsupported("putTopicWithTotal");
    }

    /**
     * Returns a topic's settings.
     *
     * @param name the topic name
     * @return the settings, or empty if the topic does not exist
     */
    default Optional<TopicSettings> topicSettings(String name) {
        throw unsupported("topicSettings");
    }

    /**
     * Changes a topic's settings. Only those that the function changes are written.
     *
     * <pre>{@code admin.configureTopic("orders", topic -> topic.partitions(16).writable(false));}</pre>
     *
     * @param name the topic name
     * @param change called on this thread with the current settings
     * @return the new settings
     * @throws InvalidRequestException if the topic does not exist
     */
    default TopicSettings configureTopic(String name, UnaryOperator<TopicSettings> change) {
        throw unsupported("configureTopic");
    }

    /**
     * Deletes a topic with its messages and its schedules.
     *
     * @param name the topic name
     * @return false if it did not exist
     */
    boolean deleteTopic(String name);

    /**
     * Deletes a topic's stored messages. The topic stays, and its offsets are not reset. Delayed messages that are not
     * due yet, retries that wait in a group's retry topic, and dead letters stay too. A message that a consumer holds
     * can still be acknowledged, and is not delivered again.
     *
     * @param name the topic name
     * @return the number of deleted messages
     * @throws InvalidRequestException if the topic does not exist or is internal
     */
    default long purgeTopic(String name) {
        throw unsupported("purgeTopic");
    }

    /**
     * Returns what {@link #purgeTopic(String)} would delete now, without deleting it.
     *
     * @param name the topic name
     * @return the plan
     * @throws InvalidRequestException if the topic does not exist
     */
    default TopicPurge planPurge(String name) {
        throw unsupported("planPurge");
    }

    /**
     * Like {@link #purgeTopic(String)}, but the messages that have arrived since the plan stay.
     *
     * @param plan a result of {@link #planPurge}
     * @return the number of deleted messages
     */
    default long purgeTopic(TopicPurge plan) {
        throw unsupported("purgeTopic");
    }

    /**
     * Counts the messages that a change of a topic's retention would delete at once. The count is exact for a time, and
     * an estimate for a size and for {@code consumed}.
     *
     * @param name the topic name
     * @param attributes such as {@code retention.time}; an empty value removes one
     * @return the number of messages
     * @throws InvalidRequestException if the topic does not exist, or a value is invalid
     */
    default long previewRetention(String name, Map<String, String> attributes) {
        throw unsupported("previewRetention");
    }

    /**
     * Lists the consumer groups.
     *
     * @return the sorted names
     */
    List<String> groups();

    /**
     * Describes a consumer group.
     *
     * @param name the group name
     * @return the description, or empty if the group does not exist
     */
    default Optional<GroupDescription> group(String name) {
        throw unsupported("group");
    }

    /**
     * Changes a group's settings, as {@link #configureTopic} does for a topic. A missing group is created first.
     *
     * @param name the group name
     * @param change called on this thread with the current settings
     * @return the new settings
     */
    default GroupSettings configureGroup(String name, UnaryOperator<GroupSettings> change) {
        throw unsupported("configureGroup");
    }

    /**
     * Pauses a group until {@link #resumeGroup} is called. Once this method has returned, no member gets a new message,
     * in any process or protocol. Members wait, and can settle the messages that they already have. On a database, it
     * blocks for up to two heartbeats of the group's other processes.
     *
     * @param name the group name
     * @throws InvalidRequestException if the group does not exist
     * @throws TernMQException if a shard or process has not confirmed the pause; it is stored, and safe to repeat
     */
    default void pauseGroup(String name) {
        throw unsupported("pauseGroup");
    }

    /**
     * Like {@link #pauseGroup(String)}, but the group resumes by itself. Replaces the end of an earlier pause.
     *
     * @param name the group name
     * @param duration 1 ms to 365 days
     */
    default void pauseGroup(String name, Duration duration) {
        throw unsupported("pauseGroup");
    }

    /**
     * Ends a group's pause, if it has one. Its members go on by themselves.
     *
     * @param name the group name
     * @throws InvalidRequestException if the group does not exist
     */
    default void resumeGroup(String name) {
        throw unsupported("resumeGroup");
    }

    /**
     * Deletes a consumer group and its offsets.
     *
     * @param name the group name
     * @return false if it did not exist
     */
    boolean deleteGroup(String name);

    /**
     * Deletes a group's offsets and leases in a topic that it no longer needs, so that the topic stops keeping messages
     * for it. If the group subscribes again, it starts like a new group.
     *
     * @param group the consumer group
     * @param topic the topic
     * @return the number of messages that the group had not consumed
     * @throws InvalidRequestException if the group does not consume the topic, or has members that subscribe to it
     */
    long removeTopicFromGroup(String group, String topic);

    /**
     * Returns a group's lag: the topic's messages that it has not acknowledged. An acknowledgement may take a few
     * seconds to count. For a group that has consumed nothing, the whole topic counts. A message that has moved to the
     * group's retry topic no longer counts. Apache RocketMQ counts every message from the committed offset on.
     *
     * @param group the consumer group
     * @param topic the topic
     * @return the lag; zero if the group or the topic does not exist
     */
    Lag lag(String group, String topic);

    /**
     * Returns the groups that have consumed a topic, with their lag. The result may be a few seconds old.
     *
     * @param topic the topic
     * @return the lag by group, sorted; ages are whole seconds
     * @throws InvalidRequestException if the topic does not exist
     */
    default Map<String, Lag> lags(String topic) {
        throw unsupported("lags");
    }

    /**
     * Like {@link #blockedKeys(String, int)}, with a maximum of 100.
     *
     * @param group the consumer group
     * @return up to 100 keys; if it has 100, there may be more
     */
    default List<BlockedKey> blockedKeys(String group) {
        return blockedKeys(group, 100);
    }

    /**
     * Lists the ordering keys whose messages wait for one that the group's ordered consumers have not finished.
     *
     * @param group the consumer group
     * @param countMax 1 to 1,000
     * @return the keys, longest backlog first; if it has {@code countMax}, there may be more
     * @throws InvalidRequestException if the group does not exist
     */
    default List<BlockedKey> blockedKeys(String group, int countMax) {
        throw unsupported("blockedKeys");
    }

    /**
     * Like {@link #fairKeys(String, int)}, with a maximum of 100.
     *
     * @param group the consumer group
     * @return up to 100 keys; if it has 100, there may be more
     */
    default List<FairKey> fairKeys(String group) {
        return fairKeys(group, 100);
    }

    /**
     * Lists the {@linkplain GroupSettings#fairBy(String) fair keys} with the largest lag. A group finds its keys while
     * its consumers receive, so messages that have arrived since the last consumer stopped are not counted.
     *
     * @param group the consumer group
     * @param countMax 1 to 1,000
     * @return the keys, largest lag first; if it has {@code countMax}, there may be more; none if the group is not fair
     * @throws InvalidRequestException if the group does not exist
     */
    default List<FairKey> fairKeys(String group, int countMax) {
        throw unsupported("fairKeys");
    }

    /**
     * Acknowledges a message that a group cannot process, so that its ordering key continues. The message stays in its
     * topic and is not dead-lettered. A handler that is processing it is not interrupted.
     *
     * @param group the consumer group
     * @param partition the message's partition
     * @param offset that of a delivered, unacknowledged message, or of the group's next message in the partition
     * @throws InvalidRequestException for any other offset, or if the group or the partition does not exist
     */
    default void skip(String group, Partition partition, long offset) {
        throw unsupported("skip");
    }

    /**
     * Returns the backlog of the {@linkplain TernMQBuilder#outbox outbox}. Needs only its database.
     *
     * @return the committed messages that are due and not relayed yet, including those of other applications or logins
     *     in the same tables that no instance relays; empty without an outbox
     */
    default Optional<Lag> outboxLag() {
        return Optional.empty();
    }

    /**
     * Returns the API that lists, retries and cancels the rejected and the delayed messages of the
     * {@linkplain TernMQBuilder#outbox outbox}. It covers the messages that this instance may relay.
     *
     * @return the operations on those messages
     * @throws UnsupportedException without an outbox
     */
    default OutboxMessages outbox() {
        throw unsupported("outbox");
    }

    /**
     * Checks whether the server, database or data directory is reachable and accepts messages, and reports any
     * problems. Intended for health checks: it never throws and returns within six seconds.
     *
     * @return the status, with reasons unless it is up
     */
    default Health health() {
        try {
            topics();
            return Health.UP;
        } catch (TernMQException e) {
            return Health.down(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Lists everything that is wrong with the server, database or data directory, and with the outbox. Unlike
     * {@link #health}, it includes the problems of consumer groups, such as dead letters, and advice about the setup.
     * It queries the groups, so it is too slow for a frequent health check. A user without the role {@code reader} sees
     * only the kinds of the server's problems.
     *
     * @return the problems, most severe first; a queue that cannot be reached has one of the kind {@code unavailable}
     */
    default List<Health.Problem> problems() {
        throw new UnsupportedException("problems: this implementation of Admin has no list of problems");
    }

    /**
     * Resets a group's offsets in a topic to a point in time. Running consumers continue from there.
     *
     * @param group the consumer group
     * @param topic the topic
     * @param time consumption resumes with the first message stored at or after this time
     */
    void reset(String group, String topic, Instant time);

    /**
     * Resets a group's offset in one partition. Running consumers continue from there.
     *
     * @param group the consumer group
     * @param partition the partition
     * @param offset the next offset to consume, from the oldest retained one to the end of the partition
     * @return what the reset has changed
     * @throws InvalidRequestException if the group or the partition does not exist
     */
    default ResetEffect reset(String group, Partition partition, long offset) {
        throw unsupported("reset");
    }

    /**
     * Moves a group to exactly these offsets. Running consumers continue from there.
     *
     * @param group the consumer group
     * @param topic the topic
     * @param offsets by the partition's {@linkplain #partitionNumbers number}; at least one; other partitions stay
     * @return what the reset has changed, and how to undo it
     * @throws InvalidRequestException if a partition does not exist, or an offset is outside it; nothing has moved then
     */
    default OffsetChange reset(String group, String topic, Map<Integer, Long> offsets) {
        throw unsupported("reset");
    }

    /**
     * Like {@link #previewReset(String, String, Instant)}, with the offsets. A {@linkplain #reset(String, String, Map)
     * reset to those} skips no message that has arrived since.
     *
     * @param group the consumer group
     * @param topic the topic
     * @param time {@link Instant#MIN} for the oldest message, {@link Instant#MAX} for the end, or any time between
     * @return the plan
     * @throws InvalidRequestException if the group or the topic does not exist
     */
    default OffsetChange planReset(String group, String topic, Instant time) {
        throw unsupported("planReset");
    }

    /**
     * Returns what {@link #reset(String, String, Instant)} would do, without doing it.
     *
     * @param group the consumer group
     * @param topic the topic
     * @param time {@link Instant#MIN} for the oldest message, {@link Instant#MAX} for the end, or any time between
     * @return what the reset would change now
     * @throws InvalidRequestException if the group or the topic does not exist
     */
    default ResetEffect previewReset(String group, String topic, Instant time) {
        throw unsupported("previewReset");
    }

    /**
     * Returns what {@link #reset(String, Partition, long)} would do, without doing it.
     *
     * @param group the consumer group
     * @param partition the partition
     * @param offset the next offset to consume, from the oldest retained one to the end of the partition
     * @return what the reset would change now
     */
    default ResetEffect previewReset(String group, Partition partition, long offset) {
        throw unsupported("previewReset");
    }

    /**
     * Returns the API that finds and traces a topic's messages.
     *
     * @param topic the topic
     * @return the operations on its stored messages
     */
    default TopicMessages messages(String topic) {
        throw unsupported("messages");
    }

    /**
     * Returns the API that lists, moves and cancels a topic's delayed messages.
     *
     * @param topic the topic
     * @return the operations on its delayed messages
     */
    default DelayedQueue delayed(String topic) {
        throw unsupported("delayed");
    }

    /**
     * Returns the API that lists, retries and purges a group's dead letters.
     *
     * @param group the consumer group
     * @return the operations on its dead letters
     */
    default DeadLetterQueue deadLetters(String group) {
        throw unsupported("deadLetters");
    }

    /**
     * Counts the dead letters that have been neither retried nor redriven.
     *
     * @return the counts by group, sorted; only groups that have any
     */
    default Map<String, Long> unresolvedDeadLetters() {
        throw unsupported("unresolvedDeadLetters");
    }

    /**
     * Makes the queue match what a starting application needs, and never deletes a message. A change that would is left
     * out, and logged. Topics and groups that leave the definitions stay.
     *
     * <p>A schedule that leaves them is deleted once no instance with other definitions runs. Until then, only the
     * instances with the newest definitions change existing entries. A background thread checks that every 30 seconds. If
     * the queue is unavailable, this method returns, and that thread applies the definitions later.
     *
     * @param application the owner, unless the definitions name one
     * @param definitions the same in all instances of one version of the application
     * @return to be closed when the application stops
     * @throws InvalidRequestException if a definition is invalid or belongs to another owner, or a right is missing
     * @throws IllegalArgumentException if the definitions {@linkplain Definitions#pruning prune}
     * @throws UnsupportedException if a server's upgrade to version 0.7 is not finalized
     */
    default Declaration declare(String application, Definitions definitions) {
        throw unsupported("declare");
    }

    /**
     * Returns what {@link #apply(Definitions, long)} would do, and changes nothing.
     *
     * @param definitions the wanted state
     * @return the changes
     * @throws InvalidRequestException if applying them would be rejected
     */
    default DefinitionChanges plan(Definitions definitions) {
        throw unsupported("plan");
    }

    /**
     * Like {@link #apply(Definitions, long)}, for changes that delete no message.
     *
     * @param definitions the wanted state
     * @return the changes that were made
     */
    default DefinitionChanges apply(Definitions definitions) {
        return apply(definitions, 0);
    }

    /**
     * Makes the queue match definitions, as {@code tern apply} does. Checks all of them before the first change. If it
     * fails later, the earlier changes stay, and another call continues.
     *
     * @param definitions the wanted state
     * @param messagesMax how many messages the changes may delete together; 0 or more
     * @return the changes that were made
     * @throws InvalidRequestException if a definition is invalid or belongs to another owner, a right is missing, or more
     *     messages would be deleted
     */
    default DefinitionChanges apply(Definitions definitions, long messagesMax) {
        throw unsupported("apply");
    }

    /**
     * Returns the API for recurring messages.
     *
     * @return the schedule operations
     */
    default Schedules schedules() {
        throw unsupported("schedules");
    }

    /**
     * Backs up the queue while it runs, and waits until the backup is complete. The server, or the embedded queue,
     * writes it to the destination in its setting {@code backup.destination}. If a backup is already running, this
     * method waits for that backup. Needs the administrator role.
     *
     * @return the backup
     * @throws InvalidRequestException if no destination is set
     * @throws UnavailableException if the backup fails; earlier backups stay intact
     * @throws UnsupportedException on a database, which has its own backup tools
     */
    default Backup backup() {
        return backup(part -> {});
    }

    /**
     * Like {@link #backup()}, and reports the progress.
     *
     * @param progress called on this thread a few times a second, with the completed fraction, 0 to 1
     * @return the backup
     */
    default Backup backup(DoubleConsumer progress) {
        throw unsupported("backup");
    }

    /**
     * Lists the backups at the destination in the setting {@code backup.destination}.
     *
     * @return the backups, newest first; none without a destination
     */
    default List<Backup> backups() {
        throw unsupported("backups");
    }

    /**
     * Returns the last complete backup, including one that {@code tern backup} wrote to another destination.
     *
     * @return the backup, or empty if there has been none
     */
    default Optional<Backup> lastBackup() {
        throw unsupported("lastBackup");
    }

    /**
     * Returns the name of a group's dead-letter topic, which can be read and consumed like any other.
     *
     * @param group the consumer group
     * @return the topic name; the topic is created with the first dead letter
     */
    default String deadLetterTopic(String group) {
        return "%DLQ%" + group;
    }

    /**
     * Adds a shard to a running server or cluster, and returns once new topics use it. Existing topics keep their
     * partitions, so no key moves. Embedded and database queues have no shards to add.
     *
     * @param shardCount the number of shards afterwards, one more than now. A repeated call thus adds nothing.
     * @return false if the shard had been added already
     * @throws OutcomeUnknownException if the new shard has no leader within the request timeout; repeat the call
     */
    default boolean addShard(int shardCount) {
        throw unsupported("addShard");
    }

    /**
     * Sets the number of nodes that store each shard of a cluster, and returns once that is stored. The cluster then
     * moves one replica at a time. All nodes must be running.
     *
     * @param replicas an odd number, from 3 to the number of nodes
     * @return false if the cluster had that number already
     */
    default boolean setReplicas(int replicas) {
        throw unsupported("setReplicas");
    }

    /**
     * Returns the feature level, which decides the formats that are written: 6 for those of version 0.5,
     * and one more for each later version. A database queue has none.
     */
    default int featureLevel() {
        throw unsupported("featureLevel");
    }

    /**
     * Raises the feature level to the newest that the server supports, and returns once every shard has it. <b>The
     * previous version cannot open the data afterwards.</b> Needs the role admin. Safe to repeat.
     *
     * @return false if the upgrade had been finalized already
     * @throws TernMQException if a node is unreachable or runs an earlier version; the message names it
     */
    default boolean finalizeUpgrade() {
        throw unsupported("finalizeUpgrade");
    }

    private UnsupportedException unsupported(String operation) {
        return new UnsupportedException(
                operation + " on a " + getClass().getName() + " is not supported; use TernMQ.admin()");
    }
}
