package io.ternmq.cli.client;

import io.ternmq.InvalidRequestException;
import io.ternmq.RecallResult;
import io.ternmq.SendReceipt;
import io.ternmq.UnsupportedException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.send.RawSendResult;
import io.ternmq.client.send.RecallClient;
import io.ternmq.client.wire.WireErrors;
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
public final class TimerAdminClient {

    /** The maximum number of messages per listing. */
    public static final int COUNT_MAX = 1_000;

    private static final String GROUP = "TERN_CLI";

    /** The properties that say when and where a message is delivered. */
    private static final Set<String> TIMER_PROPERTIES = Set.of(
            PropertyNames.REAL_TOPIC,
            PropertyNames.REAL_QUEUE_ID,
            PropertyNames.TIMER_DELIVER_MS,
            PropertyNames.TIMER_DELAY_SECONDS,
            PropertyNames.TIMER_DELAY_MS,
            PropertyNames.TIMER_OUT_MS);

    private final AdminConnection adminConnection;

    /**
     * @param messages sorted by delivery time
     * @param complete false if there were too many to scan them all
     */
    public record Listed(List<PendingTimer> messages, boolean complete) {}

    public TimerAdminClient(AdminConnection adminConnection) {
        this.adminConnection = adminConnection;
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
        List<JsonObject> responses = adminConnection.requestBrokers(broker -> adminConnection
                .call(RequestCode.TERN_LIST_TIMERS, what)
                .field("topic", topic)
                .field("id", id)
                .field("count", countMax)
                .to(broker, response -> switch (response.code()) {
                    case ResponseCode.SUCCESS -> JsonObject.read(response.body());
                    case ResponseCode.REQUEST_CODE_NOT_SUPPORTED ->
                        throw new UnsupportedException(
                                "cannot " + what + ": the server is not TernMQ, or is an older version");
                    default -> throw WireErrors.rejected(what, response);
                }));
        List<PendingTimer> messages = responses.stream()
                .map(response -> response.objects("timers"))
                .flatMap(Collection::stream)
                .map(PendingTimer::of)
                .sorted(Comparator.comparingLong(PendingTimer::dueMs))
                .limit(countMax)
                .toList();
        return new Listed(
                messages,
                responses.stream().allMatch(response -> Boolean.parseBoolean(response.text("complete", "true"))));
    }

    /**
     * Returns a pending message.
     *
     * @throws InvalidRequestException if there is none, or it cannot be changed
     */
    public PendingTimer get(String topic, String id) {
        PendingTimer found = next(topic, id, 1).messages().stream()
                .findFirst()
                .orElseThrow(() -> new InvalidRequestException("no message with id '" + id + "' of topic " + topic
                        + " is pending (expected: one that 'tern timer list' shows)"));
        if (found.recallHandle().isEmpty()) {
            throw new InvalidRequestException("the message " + id
                    + " has a delay level (expected: one with a delivery time; only those can be changed)");
        }
        return found;
    }

    /** Reads the stored message; empty if it was delivered or moved meanwhile. */
    public Optional<MessageDetails> read(PendingTimer waiting) {
        return new MessageSearch(adminConnection).byOffsetId(waiting.topic(), waiting.offsetId());
    }

    public RecallResult cancel(PendingTimer waiting) {
        return adminConnection.await(new RecallClient(
                        adminConnection.routes(),
                        GROUP,
                        adminConnection.options().timeoutMs())
                .recall(waiting.topic(), waiting.recallHandle()));
    }

    /**
     * Reschedules a message. A copy with the new time is stored before the original is cancelled, so a failure in
     * between loses nothing. If the original was delivered meanwhile, the copy is cancelled.
     *
     * @param dueMs the new time in epoch milliseconds
     * @return false if the message was already delivered
     */
    public boolean move(PendingTimer waiting, long dueMs) {
        if (waiting.dueMs() == dueMs) {
            return true;
        }
        MessageDetails message = read(waiting).orElse(null);
        if (message == null) {
            return false;
        }
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        properties.keySet().removeAll(TIMER_PROPERTIES);
        properties.put(PropertyNames.TIMER_DELIVER_MS, Long.toString(dueMs));
        properties.put(
                PropertyNames.REDRIVEN_FROM, waiting.offsetId()); // otherwise a deduplicating topic would drop the copy
        RawSendResult copy = new MessageSender(adminConnection, waiting.topic())
                .send(new CliMessage(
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
                .ifPresent(handle -> cancel(new PendingTimer(waiting.topic(), waiting.id(), dueMs, "", handle)));
        return false;
    }
}
