package io.ternmq.cli.database;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.cli.client.DeadLetterAdminClient;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.client.Redriver;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.StoredMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/** A group's dead letters in a database. Not thread-safe. */
public final class DatabaseDeadLetters {

    private static final int READ_COUNT = 256;

    private final DatabaseQueueAccess queue;
    private final Partition partition;

    @FunctionalInterface
    public interface Visitor {

        /**
         * @param message as stored; its topic is the original topic
         * @param shown the same message in display form
         */
        void visit(StoredMessage message, MessageDetails shown, boolean redriven);
    }

    /** @throws InvalidRequestException if the group has no dead letters */
    public DatabaseDeadLetters(DatabaseQueueAccess queue, String group) {
        this.queue = queue;
        this.partition = queue.find(DeadLetterAdminClient.topic(group)).stream()
                .findFirst()
                .orElseThrow(() -> new InvalidRequestException(
                        "group '" + group + "' has no dead letters (expected: one that 'tern dlq list' shows)"));
    }

    /** Returns the number of dead letters, including redriven ones. */
    public long count() {
        OffsetRange range = queue.range(partition);
        return range.end() - range.begin();
    }

    /** Returns how many of the retained dead letters were redriven. */
    public long redrivenCount() {
        OffsetRange range = queue.range(partition);
        return redriven(range.begin(), range.end()).size();
    }

    private Set<Long> redriven(long from, long to) {
        return queue.await(queue.tools().redriven(partition, from, to));
    }

    /**
     * Visits the dead letters, oldest first.
     *
     * @param from the first offset
     * @param onlyLeft whether to skip redriven ones
     */
    public void forEach(long from, boolean onlyLeft, int countMax, Visitor visitor) {
        OffsetRange range = queue.range(partition);
        long offset = Math.max(from, range.begin());
        int count = 0;
        while (offset < range.end()) {
            ReadResponse response = queue.stored(partition, offset, READ_COUNT);
            Set<Long> redriven = redriven(offset, response.nextOffset());
            for (StoredMessage message : response.messages()) {
                boolean isRedriven = redriven.contains(message.offset());
                if (message.offset() >= range.end() || count == countMax) {
                    return;
                }
                if (!isRedriven || !onlyLeft) {
                    count++;
                    visitor.visit(message, CliMessageConverter.toDetails(message), isRedriven);
                }
            }
            if (response.nextOffset() <= offset) {
                return;
            }
            offset = response.nextOffset();
        }
    }

    /**
     * Visits the dead letter at an offset.
     *
     * @throws InvalidRequestException if there is none
     */
    public void visitAt(long offset, Visitor visitor) {
        StoredMessage message = at(offset);
        visitor.visit(
                message,
                CliMessageConverter.toDetails(message),
                redriven(offset, offset + 1).contains(offset));
    }

    /**
     * Returns the dead letter at an offset.
     *
     * @throws InvalidRequestException if there is none
     */
    public StoredMessage at(long offset) {
        return queue.stored(partition, offset, 1).messages().stream()
                .filter(each -> each.offset() == offset)
                .findFirst()
                .orElseThrow(() -> new InvalidRequestException(
                        "there is no dead letter at offset " + offset + " (expected: one that 'tern dlq show' shows)"));
    }

    /**
     * Scans for an id and returns the newest match, since a redriven message may have failed again.
     *
     * @throws InvalidRequestException if there is none
     */
    public StoredMessage withId(String id) {
        List<StoredMessage> found = new ArrayList<>();
        forEach(0, false, Integer.MAX_VALUE, (message, shown, redriven) -> {
            if (message.id().equals(id)) {
                found.clear();
                found.add(message);
            }
        });
        return found.stream()
                .findFirst()
                .orElseThrow(() -> new InvalidRequestException(
                        "no dead letter with id '" + id + "' (expected: one that 'tern dlq show' shows)"));
    }

    /**
     * Resends a dead letter to its original topic, unless it was redriven before.
     *
     * @return why it was not sent; empty on success
     */
    public String redrive(StoredMessage dead) {
        return send(dead, dead.partition().topic(), message -> message, true);
    }

    /**
     * Sends a modified copy, even if the dead letter was redriven before.
     *
     * @return why it was not sent; empty on success
     */
    public String sendChanged(StoredMessage dead, String topic, UnaryOperator<Message> change) {
        return send(dead, topic, change, false);
    }

    private String send(StoredMessage dead, String topic, UnaryOperator<Message> change, boolean onlyOnce) {
        if (topic.equals(partition.topic())) {
            return "its original topic is unknown";
        }
        if (queue.find(topic).isEmpty()) {
            return "topic '" + topic + "' does not exist";
        }
        Message again = CliMessageConverter.toRedriveMessage(dead, topic)
                .property(Redriver.REDRIVEN_FROM, partition + "/" + dead.offset());
        return queue.await(queue.tools().redrive(dead, change.apply(again), onlyOnce)) ? "" : "it was redriven before";
    }
}
