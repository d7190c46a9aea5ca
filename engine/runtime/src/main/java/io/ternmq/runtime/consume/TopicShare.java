package io.ternmq.runtime.consume;

import io.ternmq.Filter;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.FilterRules;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.naming.Names;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * How the members of a group divide a topic that they read by offset. Their topics and filters differ during a rolling
 * deployment, and all members derive the same answer from them. Immutable.
 *
 * <p>A member whose filter another one covers reads nothing. If several filters remain, the members of each divide all
 * partitions among themselves, and a message belongs to the first filter that matches it.
 */
final class TopicShare {

    /** What some members want of the topic. For the retry topic, that is the messages of their topics. */
    private record Interest(Filter filter, Set<String> topics) {
        boolean covers(Interest other) {
            return FilterRules.covers(filter, other.filter) && topics.containsAll(other.topics);
        }

        Predicate<StoredMessage> compile() {
            return topics.isEmpty()
                    ? FilterRules.compile(filter)
                    : message -> topics.contains(message.asStored().partition().topic());
        }
    }

    enum Owner {
        THIS_MEMBER,
        ANOTHER_MEMBER,
        NOBODY
    }

    private final List<Interest> widest;
    private final int ownIndex;
    private final List<String> members;
    private final List<Predicate<StoredMessage>> matchers;

    private TopicShare(List<Interest> widest, int ownIndex, List<String> members) {
        this.widest = widest;
        this.ownIndex = ownIndex;
        this.members = members;
        this.matchers = isContested() ? widest.stream().map(Interest::compile).toList() : List.of();
    }

    /** Returns the share of a broadcast consumer, whose offsets are its own. */
    static TopicShare whole() {
        return new TopicShare(List.of(new Interest(Filter.all(), Set.of())), 0, List.of());
    }

    /** A member about which the engine knows nothing counts as subscribing like this one. */
    static TopicShare of(GroupMember member, TopicPlan topic) {
        Map<String, Map<String, Filter>> known = member.subscriptions();
        String name = NameEscaping.escape(topic.topic());
        boolean isRetries = Names.isRetryTopic(name);
        Map<String, Filter> ownFilters = known.getOrDefault(member.name(), Map.of());
        Interest own = isRetries ? ofRetries(ownFilters) : new Interest(topic.filter(), Set.of());
        List<String> subscribers = new ArrayList<>();
        List<Interest> interests = new ArrayList<>();
        for (String each : member.members()) {
            Map<String, Filter> filters = each.equals(member.name()) ? null : known.get(each);
            if (filters == null || isRetries || filters.containsKey(name)) {
                subscribers.add(each);
                interests.add(filters == null ? own : interest(filters, name));
            }
        }
        List<Interest> widest = widest(interests.isEmpty() ? List.of(own) : interests);
        List<String> alike = new ArrayList<>();
        int ownIndex = -1;
        for (int i = 0; i < widest.size(); i++) {
            ownIndex = own.covers(widest.get(i)) ? i : ownIndex;
        }
        for (int i = 0; i < interests.size(); i++) {
            if (ownIndex >= 0 && interests.get(i).covers(own)) {
                alike.add(subscribers.get(i));
            }
        }
        return new TopicShare(widest, ownIndex, alike);
    }

    private static Interest interest(Map<String, Filter> filters, String topic) {
        return Names.isRetryTopic(topic)
                ? ofRetries(filters)
                : new Interest(filters.getOrDefault(topic, Filter.all()), Set.of());
    }

    private static Interest ofRetries(Map<String, Filter> filters) {
        Set<String> topics = new TreeSet<>(filters.keySet());
        topics.removeIf(Names::isRetryTopic);
        return new Interest(Filter.all(), topics);
    }

    /** Returns the different interests that no other covers, in an order that does not depend on the members. */
    private static List<Interest> widest(List<Interest> interests) {
        List<Interest> widest = new ArrayList<>();
        for (Interest each : interests) {
            if (widest.stream().noneMatch(other -> other.covers(each))) {
                widest.removeIf(each::covers);
                widest.add(each);
            }
        }
        widest.sort(Comparator.comparing(each -> FilterRules.canonical(each.filter) + each.topics));
        return widest;
    }

    /** Returns the members among which this one divides the partitions; none if it must read nothing. */
    List<String> members() {
        return members;
    }

    /** Returns whether members with other filters read the same partitions. */
    boolean isContested() {
        return widest.size() > 1;
    }

    /** Returns whether reading can skip a message that a member that has just joined wants. */
    boolean skips() {
        return widest.stream().noneMatch(each -> FilterRules.matchesAll(each.filter));
    }

    /** Only for a contested topic. A retry that nobody wants goes to the first filter's members, and fails there. */
    Owner owner(StoredMessage message) {
        int first = 0;
        while (first < matchers.size() && !matchers.get(first).test(message)) {
            first++;
        }
        if (first == matchers.size() && skips()) {
            return Owner.NOBODY;
        }
        return first % matchers.size() == ownIndex ? Owner.THIS_MEMBER : Owner.ANOTHER_MEMBER;
    }

    /** Returns whether this share has an owner for every message for which the other has one. */
    boolean covers(TopicShare other) {
        return other.widest.stream().allMatch(theirs -> widest.stream().anyMatch(each -> each.covers(theirs)));
    }

    /** Returns whether both give each message to the same filter. */
    boolean dividesLike(TopicShare other) {
        return covers(other) && other.covers(this);
    }
}
