package io.ternmq.runtime.send;

import io.ternmq.KeyedJob;
import io.ternmq.Message;
import io.ternmq.SendInterceptor;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.runtime.message.ContextPropagation;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.message.EpochMillis;
import io.ternmq.runtime.message.MessageIds;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Prepares messages for sending: propagates context, runs interceptors, serialises the body and assigns an id. */
public final class MessagePreparer {

    private final ContextPropagation contextPropagation;
    private final Converters converters;
    private final MessageIds ids;
    private final InstantSource clock;

    public MessagePreparer(
            ContextPropagation contextPropagation, Converters converters, MessageIds ids, InstantSource clock) {
        this.contextPropagation = contextPropagation;
        this.converters = converters;
        this.ids = ids;
        this.clock = clock;
    }

    /**
     * Prepares a message. If an interceptor or converter throws, the interceptors that already saw the message are
     * notified.
     */
    public OutgoingMessage of(Message message, SendPlan plan) {
        return of(message, plan, null);
    }

    String nextId() {
        return ids.next();
    }

    /** @param reservedId used unless the message has an explicit id; null to generate one */
    OutgoingMessage of(Message message, SendPlan plan, @Nullable String reservedId) {
        Message ready = contextPropagation.propagate(message);
        if (plan.lane().isPresent() && ready.lane().isEmpty()) {
            ready = ready.lane(plan.lane().get());
        }
        int seen = 0;
        try {
            for (SendInterceptor interceptor : plan.interceptors()) {
                ready = interceptor.beforeSend(ready);
                seen++;
            }
            String id = ready.id().orElse(reservedId);
            var out = new OutgoingMessage(
                    id != null ? id : ids.next(), ready, converters.write(ready.body()), expiryOf(ready));
            return ready.job().isEmpty() ? out : out.asJob(request(ready.job().get()));
        } catch (RuntimeException e) { // from an interceptor or a converter
            new SendInterceptorChain(plan.interceptors().subList(0, seen)).afterSend(ready, null, e);
            throw e;
        }
    }

    /** Fixes the body of a message that is sent later, when the caller may have changed the object or the array. */
    UnsentMessage withWrittenBody(UnsentMessage unsent) {
        Message message = unsent.message();
        if (message.isBodyNull() || message.body() instanceof String) {
            return unsent;
        }
        byte[] body = message.body() instanceof byte[] bytes ? bytes.clone() : converters.write(message.body());
        return new UnsentMessage(message.body(body), unsent.reservedId());
    }

    /** Fixes the expiry time now, so that it is the same for every attempt, and a wait in an outbox counts. */
    private Map<String, String> expiryOf(Message message) {
        if (!message.expires()) {
            return Map.of();
        }
        long wantedMs = Math.max(
                clock.millis() + message.delay().map(Duration::toMillis).orElse(0L),
                message.deliverAt().map(EpochMillis::ms).orElse(0L));
        long waitMsMax =
                message.job().flatMap(KeyedJob::atMost).map(Duration::toMillis).orElse(0L);
        long dueMs = MessageExpiry.startMs(wantedMs, clock.millis(), waitMsMax);
        long expiresAtMs = message.expireAt()
                .map(EpochMillis::ms)
                .orElseGet(() -> dueMs + message.expireAfter().orElseThrow().toMillis());
        return Map.of(PropertyNames.EXPIRES_AT_MS, Long.toString(expiresAtMs));
    }

    JobRequest request(KeyedJob job) {
        return new JobRequest(
                job.replaces() ? JobRequest.Action.REPLACE : JobRequest.Action.SKIP,
                job.key(),
                job.atMost().map(Duration::toMillis).orElse(0L),
                ids.next());
    }

    /** @throws IllegalArgumentException if no job can have this key */
    OutgoingMessage cancellation(String topic, String jobKey) {
        var _ = Message.to(topic).replacing(jobKey);
        return OutgoingMessage.cancellation(topic, new JobRequest(JobRequest.Action.CANCEL, jobKey, 0, ids.next()));
    }
}
