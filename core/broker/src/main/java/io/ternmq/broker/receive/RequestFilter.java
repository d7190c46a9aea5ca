package io.ternmq.broker.receive;

import io.ternmq.broker.member.GroupFilters;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.Client;
import io.ternmq.protocol.filter.RecordFilter;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.shard.lease.LeaseFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The filter of one lease request, beside those of the group's other members. A message is skipped only if none of them
 * wants it, including a member that joins during the long poll. Thread-safe.
 */
final class RequestFilter implements LeaseFilter {

    private static final Others NONE = new Others(List.of(), () -> false);

    private final Membership membership;
    private final LeaseRequest request;
    private final GroupFilters.@Nullable Subscriber subscriber;

    /** What the requester's heartbeat has declared, if it is a member. */
    private final @Nullable String declared;

    private volatile Others others = NONE;

    record Others(List<TopicSubscription> filters, BooleanSupplier isCurrent) {}

    RequestFilter(Membership membership, Client client, LeaseRequest request) {
        this.membership = membership;
        this.request = request;
        GroupFilters group = membership.filters(request.group());
        var connection = client.member();
        subscriber = group == null || connection == null
                ? null
                : group.onRequest(
                        connection, request.subscription(), request.lane().lane());
        declared = subscriber == null ? null : subscriber.expression(request.topic());
    }

    /** Returns whether the requester has left its group since the request. Its long poll must then take nothing. */
    boolean hasLeft() {
        return subscriber != null && subscriber.hasLeft();
    }

    @Override
    public boolean test(int tagHash) {
        if (request.subscription().mayMatch(tagHash)) {
            return true;
        }
        List<TopicSubscription> filters = others().filters;
        for (int i = 0; i < filters.size(); i++) {
            if (filters.get(i).mayMatch(tagHash)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String expression() {
        return request.subscription().expression();
    }

    @Override
    public boolean differsInGroup() {
        return !others().filters.isEmpty();
    }

    Others others() {
        Others known = others;
        if (known.isCurrent.getAsBoolean()) {
            return known;
        }
        GroupFilters group = membership.filters(request.group());
        if (group == null) {
            return NONE;
        }
        GroupFilters.Snapshot snapshot = group.snapshot();
        List<TopicSubscription> filters = new ArrayList<>();
        for (TopicSubscription each :
                snapshot.of(request.topic(), request.lane().lane())) {
            if (!each.expression().equals(expression()) && !each.expression().equals(declared)) {
                filters.add(each);
            }
        }
        known = new Others(filters, snapshot);
        others = known;
        return known;
    }

    /** Returns a single-threaded test for the messages that only the others want; null if there can be none. */
    @Nullable
    RecordFilter onlyFor(Others members) {
        RecordFilter own = members.filters.isEmpty() ? null : TagCollisionFilter.matcher(request.subscription(), true);
        if (own == null) {
            return null;
        }
        List<RecordFilter> theirs = new ArrayList<>();
        for (TopicSubscription each : members.filters) {
            RecordFilter matcher = TagCollisionFilter.matcher(each, true);
            theirs.add(matcher == null ? (buffer, index, length) -> true : matcher);
        }
        return (buffer, index, length) -> !own.matches(buffer, index, length)
                && theirs.stream().anyMatch(each -> each.matches(buffer, index, length));
    }
}
