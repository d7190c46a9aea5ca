package io.ternmq.http.messaging;

import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.NameEscaping;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.node.messaging.Outgoing;
import io.ternmq.node.messaging.Profile;
import io.ternmq.node.messaging.Send;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.protocol.send.SendOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiFunction;

/** REST resource for keyed jobs.  */
final class KeyedJobResource {
    private static final String PATH = HttpCall.BASE + "/topics/{topic}/keyed-jobs";

    private static final Parameter<String> JOB =
            Parameter.text("job", "The job key.").required();
    private static final Parameter<Boolean> UNLESS_PENDING =
            Parameter.flag("unless-pending", "Keeps a pending job with the key, and skips this message.");
    private static final Parameter<Duration> AT_MOST = Parameter.duration(
            "at-most",
            Duration.ofMillis(Profile.DELAY_MS_MAX),
            "The longest wait, counted from the send that found no job pending.");
    private static final Parameter<String> REQUEST_ID = Parameter.text(
            "request-id",
            "A retry with the same request id changes nothing, and gets the first result, within a minute or the"
                    + " topic's deduplication window.");

    private final HttpMessaging messaging;
    private final ShardNames shards;
    private final BiFunction<HttpCall, Long, Outgoing> messages;

    record KeyedJobResult(String topic, String job, JobOutcome result) {}

    KeyedJobResource(HttpMessaging messaging, BiFunction<HttpCall, Long, Outgoing> messages) {
        this.messaging = messaging;
        this.shards = new ShardNames(messaging);
        this.messages = messages;
    }

    Operation sendOperation() {
        Operation.Builder post =
                Operation.post(PATH, "Sends a delayed message that replaces the pending one with the same job key.");
        return SendResource.withMessage(post, JOB, UNLESS_PENDING, AT_MOST, REQUEST_ID)
                .requires(RequiredRole.LOGIN)
                .responds(KeyedJobResult.class, this::send);
    }

    Operation cancelOperation() {
        return Operation.post(PATH + "/cancel", "Cancels the pending message with a job key.")
                .with(JOB, REQUEST_ID)
                .requires(RequiredRole.LOGIN)
                .responds(
                        KeyedJobResult.class,
                        call -> change(call, request(call, JobRequest.Action.CANCEL, 0), List.of()));
    }

    private void send(HttpCall call) {
        long waitMsMax = call.get(AT_MOST, Duration.ZERO).toMillis();
        if (call.has(AT_MOST) && waitMsMax == 0) {
            throw ProblemException.invalid(AT_MOST.name(), "0", "at least 1ms");
        }
        JobRequest job = request(
                call, call.get(UNLESS_PENDING, false) ? JobRequest.Action.SKIP : JobRequest.Action.REPLACE, waitMsMax);
        Outgoing message = messages.apply(call, waitMsMax);
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        if (message.routingKey() == null) {
            properties.put(PropertyNames.KEYS, MessageKeys.join(List.of(job.key())));
        }
        var keyed = new Outgoing(message.body(), properties, 0, message.bornMs());
        change(call, job, List.of(job.requestId().isEmpty() ? keyed : SendResource.withIdOf(job.format(), keyed)));
    }

    private JobRequest request(HttpCall call, JobRequest.Action action, long waitMsMax) {
        if (call.has(HttpCall.BROKER)) {
            throw ProblemException.invalid(
                    HttpCall.BROKER.name(), call.get(HttpCall.BROKER, ""), "none, as the job key selects the shard");
        }
        var given = new JobRequest(
                action,
                call.get(JOB, ""),
                waitMsMax,
                call.get(REQUEST_ID, UUID.randomUUID().toString()));
        return new JobRequest(action, given.key(), waitMsMax, SendResource.ofUser(call, given.requestId()));
    }

    private void change(HttpCall call, JobRequest job, List<Outgoing> message) {
        String topic = call.path("topic");
        messaging.send(
                call.client(),
                Send.of(Profile.HTTP, NameEscaping.escape(topic), message).with(SendOptions.of(job)),
                call.then(
                        sent -> call.json(200, new KeyedJobResult(topic, job.key(), sent.requireJobOutcome())),
                        shards::problem,
                        shards::unknownSend));
    }
}
