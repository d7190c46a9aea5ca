package io.ternmq.server.client;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.broker.manage.RedriveMarks;
import io.ternmq.client.route.TopicRoute;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Failures;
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
public final class DeadLetters {

    private static final String TOPIC_PREFIX = "%DLQ%";
    private static final String NAMESPACE = "TERN_DLQ_REDRIVEN";

    private final Servers servers;
    private final Topics topics;

    public DeadLetters(Servers servers) {
        this.servers = servers;
        this.topics = new Topics(servers);
    }

    /** Returns the groups that have a dead-letter topic, sorted by name. */
    public List<String> groups() {
        return topics.allNames().stream()
                .filter(topic -> topic.startsWith(TOPIC_PREFIX))
                .map(topic -> topic.substring(TOPIC_PREFIX.length()))
                .toList();
    }

    /** Returns the name of a group's dead-letter topic, which need not exist. */
    public static String topic(String group) {
        return TOPIC_PREFIX + group;
    }

    private TopicRoute route(String group) {
        return topics.find(topic(group))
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
            RedriveMarks marks = RedriveMarks.parse(keptMarks(queue));
            OffsetRange range = servers.await(servers.offsets().range(queue));
            if (marks.floor() > range.begin() && !isWitnessThere(queue, marks)) {
                marks.forgetFloor();
            }
            found.add(new DeadLetterQueue(queue, range.begin(), range.end(), marks));
        }
        return found;
    }

    /** Persists the queue's redrive marks. */
    public void keepMarks(DeadLetterQueue queue) {
        askNameServer(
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
        topics.delete(topic(group));
        for (Partition queue : route.readable()) {
            askNameServer(RequestCode.DELETE_KV_CONFIG, "delete the redrive marks of " + queue, queue, "");
        }
    }

    private void askNameServer(int code, String what, Partition queue, String value) {
        servers.askNameServer(() -> setting(code, what, queue).field("value", value), answer -> {
            if (answer.code() != ResponseCode.SUCCESS) {
                throw Failures.refused(what, answer);
            }
            return true;
        });
    }

    private boolean isWitnessThere(Partition queue, RedriveMarks marks) {
        if (marks.witnessOffset() < 0) {
            return false;
        }
        return servers.read(queue, marks.witnessOffset(), 1).messages().stream()
                .anyMatch(message -> message.queueOffset() == marks.witnessOffset()
                        && message.position() == marks.witnessPosition());
    }

    private String keptMarks(Partition queue) {
        String what = "get the redrive marks of " + queue;
        return servers.askNameServer(
                () -> setting(RequestCode.GET_KV_CONFIG, what, queue), answer -> switch (answer.code()) {
                    case ResponseCode.SUCCESS -> answer.getRequired("value");
                    case ResponseCode.QUERY_NOT_FOUND -> "";
                    default -> throw Failures.refused(what, answer);
                });
    }

    private Call setting(int code, String what, Partition queue) {
        return servers.call(code, what).field("namespace", NAMESPACE).field("key", queue.toString());
    }

    /**
     * Returns the dead letter at an offset.
     *
     * @throws InvalidRequestException if there is none
     */
    public ReceivedMessage at(String group, DeadLetterQueue queue, long offset) {
        if (offset >= queue.minOffset() && offset < queue.endOffset()) {
            for (ReceivedMessage message :
                    servers.read(queue.queue(), offset, 1).messages()) {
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
    public ReceivedMessage withId(String group, String id) {
        return new MessageSearch(servers)
                .byId(topic(group), id)
                .orElseThrow(
                        () -> new InvalidRequestException("no dead letter with id '" + id + "' of group " + group));
    }

    /** Returns a dead letter's original topic; empty if it is not recorded. */
    public static Optional<String> originTopic(ReceivedMessage message) {
        return Redriver.originTopic(message.properties());
    }
}
