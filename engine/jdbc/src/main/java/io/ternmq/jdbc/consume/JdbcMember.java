package io.ternmq.jdbc.consume;

import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.MemberTerms;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.topic.Group;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** A local member of a consumer group. Thread-safe. */
final class JdbcMember implements GroupMember {

    private final String name;
    private final Group group;
    private final MemberTerms terms;
    private final Claims claims;
    private final FailedMessages failed;
    private final Map<String, GroupTopic> topics;
    private final Map<String, Predicate<MessageRow>> wanted;
    private volatile boolean closed;

    /** @param topics the subscribed topics by name; empty for a member that reads by offset */
    JdbcMember(
            String name,
            Group group,
            MemberTerms terms,
            Claims claims,
            FailedMessages failed,
            Map<String, GroupTopic> topics,
            Map<String, Predicate<MessageRow>> wanted) {
        this.name = name;
        this.group = group;
        this.terms = terms;
        this.claims = claims;
        this.failed = failed;
        this.topics = new HashMap<>(topics);
        this.wanted = Map.copyOf(wanted);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> members() {
        return claims.membersOf(terms.group());
    }

    @Override
    public CompletableFuture<List<LeasedMessage>> take(TakeRequest request) {
        if (closed) {
            return CompletableFuture.failedFuture(
                    new ClosedException("the member of '" + terms.group() + "' has left"));
        }
        GroupTopic topic = topics.get(request.topic());
        Predicate<MessageRow> filter = wanted.get(request.topic());
        if (topic == null || filter == null) {
            return CompletableFuture.failedFuture(new InvalidRequestException(
                    "topic: '" + request.topic() + "' (expected: one of " + topics.keySet() + ")"));
        }
        return topic.take(request, filter, terms.ordered());
    }

    private GroupTopic topicOf(LeasedMessage lease) {
        return ((Held) lease.handle()).from();
    }

    @Override
    public CompletableFuture<Void> ack(LeasedMessage lease) {
        return topicOf(lease).done(lease);
    }

    @Override
    public CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
        return topicOf(lease).extend(lease, invisible);
    }

    @Override
    public CompletableFuture<Void> retry(LeasedMessage lease, Duration delay, int attemptsMax) {
        return failed.isTriedTooOften(lease.message(), group, attemptsMax)
                ? deadLetter(lease)
                : topicOf(lease).tryAgain(lease, delay);
    }

    @Override
    public CompletableFuture<Void> putBack(LeasedMessage lease) {
        return topicOf(lease).putBack(lease);
    }

    @Override
    public CompletableFuture<Void> deadLetter(LeasedMessage lease) {
        return deadLetter(lease, "");
    }

    @Override
    public CompletableFuture<Void> deadLetter(LeasedMessage lease, String reason) {
        return topicOf(lease)
                .check(lease)
                .thenCompose(held -> failed.bury(lease.message(), group, reason))
                .thenCompose(buried -> ack(lease));
    }

    @Override
    public CompletableFuture<Void> sendBack(StoredMessage message, Duration delay, int attemptsMax) {
        return sendBack(message, delay, attemptsMax, "");
    }

    @Override
    public CompletableFuture<Void> sendBack(StoredMessage message, Duration delay, int attemptsMax, String reason) {
        return delay.isNegative() || failed.isTriedTooOften(message, group, attemptsMax)
                ? failed.bury(message, group, reason)
                : failed.sendBack(message, group, delay, reason);
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            claims.leave(name, topics);
        }
    }
}
