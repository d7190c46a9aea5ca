package io.ternmq.server.client;

import io.ternmq.InvalidRequestException;
import io.ternmq.RecallResult;
import io.ternmq.SendReceipt;
import io.ternmq.UnsupportedException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.send.Recalls;
import io.ternmq.client.send.Stored;
import io.ternmq.client.wire.Failures;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Manages pending delayed messages. Only TernMQ servers can list them. Thread-safe. */
public final class WaitingMessages {

    /** The maximum number of messages per listing. */
    public static final int COUNT_MAX = 1_000;

    private static final String GROUP = "TERN_CLI";

    /** The properties that say when and where a message is delivered. */
    private static final Set<String> TIMES = Set.of(
            PropertyNames.REAL_TOPIC,
            PropertyNames.REAL_QUEUE_ID,
            PropertyNames.TIMER_DELIVER_MS,
            PropertyNames.TIMER_DELAY_SECONDS,
            PropertyNames.TIMER_DELAY_MS,
            PropertyNames.TIMER_OUT_MS);

    private final Servers servers;

    /**
     * @param messages sorted by delivery time
     * @param complete false if there were too many to scan them all
     */
    public record Listed(List<WaitingMessage> messages, boolean complete) {}

    public WaitingMessages(Servers servers) {
        this.servers = servers;
    }

    /**
     * Lists the messages that are due next.
     *
     * @param topic empty for all topics
     * @param id empty for all ids; otherwise requires a topic
     * @param countMax 1 to {@link #COUNT_MAX}
     */
    public Listed next(String topic, String id, int countMax) {
        String what = "list delayed messages";
        List<JsonObject> answers = servers.askBrokers(broker -> servers.call(RequestCode.TERN_LIST_TIMERS, what)
                .field("topic", topic)
                .field("id", id)
                .field("count", countMax)
                .to(broker, answer -> switch (answer.code()) {
                    case ResponseCode.SUCCESS -> JsonObject.read(answer.body());
                    case ResponseCode.REQUEST_CODE_NOT_SUPPORTED ->
                        throw new UnsupportedException("cannot " + what + ": the server is not TernMQ, or is an older version");
                    default -> throw Failures.refused(what, answer);
                }));
        List<WaitingMessage> messages = answers.stream()
                .map(answer -> answer.objects("timers"))
                .flatMap(Collection::stream)
                .map(WaitingMessage::of)
                .sorted(Comparator.comparingLong(WaitingMessage::dueMs))
                .limit(countMax)
                .toList();
        return new Listed(
                messages, answers.stream().allMatch(answer -> Boolean.parseBoolean(answer.text("complete", "true"))));
    }

    /**
     * Returns a pending message.
     *
     * @throws InvalidRequestException if there is none, or it cannot be changed
     */
    public WaitingMessage get(String topic, String id) {
        WaitingMessage found = next(topic, id, 1).messages().stream()
                .findFirst()
                .orElseThrow(() -> new InvalidRequestException("no message with id '" + id + "' of topic " + topic
                        + " is pending (expected: one that 'tern timer list' shows)"));
        if (found.recallHandle().isEmpty()) {
            throw new InvalidRequestException(
                    "the message " + id + " has a delay level (expected: one with a delivery time; only those can be changed)");
        }
        return found;
    }

    /** Reads the stored message; empty if it was delivered or moved meanwhile. */
    public Optional<ReceivedMessage> read(WaitingMessage waiting) {
        return new MessageSearch(servers).byOffsetId(waiting.topic(), waiting.offsetId());
    }

    public RecallResult cancel(WaitingMessage waiting) {
        return servers.await(
                new Recalls(servers.routes(), GROUP, servers.terms().timeoutMs())
                        .recall(waiting.topic(), waiting.recallHandle()));
    }

    /**
     * Reschedules a message. A copy with the new time is stored before the original is cancelled, so a failure in
     * between loses nothing. If the original was delivered meanwhile, the copy is cancelled.
     *
     * @param dueMs the new time in epoch milliseconds
     * @return false if the message was already delivered
     */
    public boolean move(WaitingMessage waiting, long dueMs) {
        if (waiting.dueMs() == dueMs) {
            return true;
        }
        ReceivedMessage message = read(waiting).orElse(null);
        if (message == null) {
            return false;
        }
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        properties.keySet().removeAll(TIMES);
        properties.put(PropertyNames.TIMER_DELIVER_MS, Long.toString(dueMs));
        properties.put(PropertyNames.REDRIVEN_FROM, waiting.offsetId()); // otherwise a deduplicating topic would drop the copy
        Stored copy = new MessageSender(servers, waiting.topic())
                .send(new OutgoingMessage(
                        waiting.topic(),
                        properties,
                        message.stored().body(),
                        message.stored().flag(),
                        message.stored().sysFlag()));
        if (cancel(waiting) == RecallResult.CANCELLED) {
            return true;
        }
        SendReceipt receipt = copy.receipt();
        receipt.recallHandle()
                .ifPresent(handle -> cancel(new WaitingMessage(waiting.topic(), waiting.id(), dueMs, "", handle)));
        return false;
    }
}
