package io.ternmq.cli.client;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.broker.admin.RedriveMarks;
import io.ternmq.client.route.TopicRoute;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.OffsetRange;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Manages dead letters. Which ones were redriven is stored in the server's KV config, one entry per dead-letter queue.
 * Thread-safe.
 */
public final class DeadLetterAdminClient {

    private static final String TOPIC_PREFIX = "%DLQ%";
    private static final String NAMESPACE = "TERN_DLQ_REDRIVEN";

    private final AdminConnection adminConnection;
    private final TopicAdminClient topicAdminClient;

    public DeadLetterAdminClient(AdminConnection adminConnection) {
        this.adminConnection = adminConnection;
        this.topicAdminClient = new TopicAdminClient(adminConnection);
    }

    /** Returns the groups that have a dead-letter topic, sorted by name. */
    public List<String> groups() {
        return topicAdminClient.allNames().stream()
                .filter(topic -> topic.startsWith(TOPIC_PREFIX))
                .map(topic -> topic.substring(TOPIC_PREFIX.length()))
                .toList();
    }

    /** Returns the name of a group's dead-letter topic, which need not exist. */
    public static String topic(String group) {
        return TOPIC_PREFIX + group;
    }

    private TopicRoute route(String group) {
        return topicAdminClient
                .find(topic(group))
                .orElseThrow(() -> new InvalidRequestException(
                        "group '" + group + "' has no dead letters (expected: one that 'tern dlq list' shows)"));
    }

    /**
     * Returns a group's dead-letter queues, one per broker, with their redrive marks.
     *
     * @throws InvalidRequestException if the group has no dead letters
     */
    public List<DeadLetterQueue> queues(String group) {
        List<DeadLetterQueue> found = new ArrayList<>();
        for (Partition queue : route(group).readable()) {
            RedriveMarks marks = RedriveMarks.parse(loadMarks(queue));
            OffsetRange range = adminConnection.await(adminConnection.offsets().range(queue));
            if (marks.floor() > range.begin() && !hasFencingRecord(queue, marks)) {
                marks.resetFloor();
            }
            found.add(new DeadLetterQueue(queue, range.begin(), range.end(), marks));
        }
        return found;
    }

    /** Persists the queue's redrive marks. */
    public void saveMarks(DeadLetterQueue queue) {
        updateKvConfig(
                RequestCode.PUT_KV_CONFIG,
                "save the redrive marks of " + queue.queue(),
                queue.queue(),
                queue.marks().text());
    }

    /**
     * Deletes all dead letters of a group.
     *
     * @throws InvalidRequestException if it has none
     */
    public void purge(String group) {
        TopicRoute route = route(group);
        topicAdminClient.delete(topic(group));
        for (Partition queue : route.readable()) {
            updateKvConfig(RequestCode.DELETE_KV_CONFIG, "delete the redrive marks of " + queue, queue, "");
        }
    }

    private void updateKvConfig(int code, String what, Partition queue, String value) {
        adminConnection.requestNameServer(() -> kvRequest(code, what, queue).field("value", value), response -> {
            if (response.code() != ResponseCode.SUCCESS) {
                throw WireErrors.rejected(what, response);
            }
            return true;
        });
    }

    private boolean hasFencingRecord(Partition queue, RedriveMarks marks) {
        if (marks.fenceOffset() < 0) {
            return false;
        }
        return adminConnection.read(queue, marks.fenceOffset(), 1).messages().stream()
                .anyMatch(message ->
                        message.queueOffset() == marks.fenceOffset() && message.position() == marks.fencePosition());
    }

    private String loadMarks(Partition queue) {
        String what = "get the redrive marks of " + queue;
        return adminConnection.requestNameServer(
                () -> kvRequest(RequestCode.GET_KV_CONFIG, what, queue), response -> switch (response.code()) {
                    case ResponseCode.SUCCESS -> response.getRequired("value");
                    case ResponseCode.QUERY_NOT_FOUND -> "";
                    default -> throw WireErrors.rejected(what, response);
                });
    }

    private Call kvRequest(int code, String what, Partition queue) {
        return adminConnection.call(code, what).field("namespace", NAMESPACE).field("key", queue.toString());
    }

    /**
     * Returns the dead letter at an offset.
     *
     * @throws InvalidRequestException if there is none
     */
    public MessageDetails at(String group, DeadLetterQueue queue, long offset) {
        if (offset >= queue.minOffset() && offset < queue.endOffset()) {
            for (MessageDetails message :
                    adminConnection.read(queue.queue(), offset, 1).messages()) {
                if (message.queueOffset() == offset) {
                    return message;
                }
            }
        }
        throw new InvalidRequestException("no dead letter at offset " + offset + " of group " + group + " (expected: "
                + queue.minOffset() + ".." + (queue.endOffset() - 1) + ")");
    }

    /**
     * Returns the dead letter with an id.
     *
     * @throws InvalidRequestException if there is none
     */
    public MessageDetails withId(String group, String id) {
        return new MessageSearch(adminConnection)
                .byId(topic(group), id)
                .orElseThrow(
                        () -> new InvalidRequestException("no dead letter with id '" + id + "' of group " + group));
    }

    /** Returns a dead letter's original topic; empty if it is not recorded. */
    public static Optional<String> originTopic(MessageDetails message) {
        return Redriver.originTopic(message.properties());
    }
}
