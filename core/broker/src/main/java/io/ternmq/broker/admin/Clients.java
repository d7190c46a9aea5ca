package io.ternmq.broker.admin;

import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.Member;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.member.Pollers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Lists connected clients. Admin threads only. */
public final class Clients {
    private static final char SEPARATOR = ' ';

    private final ShardAccess shard;

    Clients(ShardAccess shard) {
        this.shard = shard;
    }

    /**
     * Returns a page of connected consumers and producers. A client appears once per group.
     *
     * @param only a group to filter by; empty for all
     */
    public Page<MemberView> list(String only, Page.Request page) {
        Membership membership = shard.broker().membership();
        List<MemberView> all = new ArrayList<>();
        for (ConsumerGroupView group : membership.consumerGroups()) {
            group.members().forEach(member -> all.add(view(group.name(), MemberView.Role.CONSUMER, member)));
        }
        membership.pollers().all().forEach(poller -> all.add(view(poller)));
        membership
                .producerGroups()
                .forEach((group, members) ->
                        members.forEach(member -> all.add(view(group, MemberView.Role.PRODUCER, member))));
        all.removeIf(member -> !only.isEmpty() && !member.group().equals(only));
        return Page.byName(all, Clients::key, page);
    }

    /** Returns the number of connected consumers of the group. */
    public int consumerCount(String group) {
        ConsumerGroupView found = shard.broker().membership().consumers(group);
        return (found == null ? 0 : found.members().size()) + pollers(group).size();
    }

    List<MemberView> consumers(String group) {
        ConsumerGroupView found = shard.broker().membership().consumers(group);
        List<MemberView> all = new ArrayList<>();
        if (found != null) {
            found.members().forEach(member -> all.add(view(group, MemberView.Role.CONSUMER, member)));
        }
        pollers(group).forEach(poller -> all.add(view(poller)));
        return List.copyOf(all);
    }

    private List<Pollers.Active> pollers(String group) {
        return shard.broker().membership().pollers().of(group);
    }

    private MemberView view(Pollers.Active active) {
        Pollers.Poller poller = active.poller();
        return new MemberView(
                poller.group(),
                MemberView.Role.CONSUMER,
                poller.clientId(),
                poller.address(),
                poller.protocol().toUpperCase(Locale.ROOT),
                0,
                Instant.ofEpochMilli(shard.shard().timeMs() - active.presentMs()));
    }

    private static String key(MemberView member) {
        return member.group()
                + SEPARATOR
                + member.role()
                + SEPARATOR
                + member.clientId()
                + SEPARATOR
                + member.address();
    }

    private MemberView view(String group, MemberView.Role role, Member member) {
        long presentMs = shard.broker().membership().presentMs(member.connection());
        return new MemberView(
                group,
                role,
                member.clientId(),
                member.connection().remoteAddress(),
                member.language(),
                member.version(),
                presentMs < 0 ? null : Instant.ofEpochMilli(shard.shard().timeMs() - presentMs));
    }
}
