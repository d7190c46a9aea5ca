package io.ternmq.broker.admin;

import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.admin.MemberAdmin;
import io.ternmq.admin.MemberView;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.broker.assignment.Assignments;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.CoordinatedMember;
import io.ternmq.broker.member.CoordinatedMembers;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.member.Pollers;
import io.ternmq.broker.member.RecentProducers;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.request.Callback;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists connected clients and sends admin requests to them. Admin threads only. */
public final class Members implements MemberAdmin {

    private final ShardAccess shard;

    private final ConsumerRules rules;

    Members(ShardAccess shard, ConsumerRules rules) {

        this.rules = rules;
        this.shard = shard;
    }

    @Override
    public Page<MemberView> list(String only, Page.Request page) {
        Membership membership = shard.membership();
        List<MemberView> all = new ArrayList<>();
        for (ConsumerGroupView group : membership.consumerGroups()) {
            all.addAll(views(group.name(), MemberView.Role.CONSUMER, group.members()));
        }
        CoordinatedMembers coordinated = shard.broker().coordinatedMembers();
        for (String group : only.isEmpty() ? coordinated.groups() : Set.of(only)) {
            coordinated.of(group).forEach(member -> all.add(view(group, member)));
        }
        membership.pollers().all().forEach(poller -> all.add(view(poller)));
        membership
                .producerGroups()
                .forEach((group, members) -> all.addAll(views(group, MemberView.Role.PRODUCER, members)));
        all.addAll(producersWithoutGroup(all));
        all.removeIf(member -> !only.isEmpty() && !member.group().equals(only));
        return Page.byName(all, member -> member.key() + ' ' + member.address(), page);
    }

    private List<MemberView> producersWithoutGroup(List<MemberView> members) {
        Set<String> listed = members.stream()
                .filter(member -> member.role() == MemberView.Role.PRODUCER)
                .map(MemberView::address)
                .collect(Collectors.toSet());
        return shard.membership().recentProducers().all(shard.timeMs()).stream()
                .map(this::view)
                .filter(producer -> !listed.contains(producer.address()))
                .toList();
    }

    public int consumerCount(String group) {
        ConsumerGroupView found = shard.membership().consumers(group);
        return (found == null ? 0 : byClient(found.members()).size())
                + pollers(group).size()
                + shard.broker().coordinatedMembers().count(group);
    }

    @Override
    public List<MemberView> ofGroup(String group) {
        ConsumerGroupView found =
                shard.membership().consumers(shard.group(group).name());
        List<MemberView> all = new ArrayList<>();
        if (found != null) {
            all.addAll(views(group, MemberView.Role.CONSUMER, found.members()));
        }
        shard.broker().coordinatedMembers().of(group).forEach(member -> all.add(view(group, member)));
        pollers(group).forEach(poller -> all.add(view(poller)));
        return List.copyOf(all);
    }

    private List<Pollers.Active> pollers(String group) {
        return shard.membership().pollers().of(group);
    }

    private MemberView view(RecentProducers.Producer producer) {
        String address = producer.address().toString();
        return new MemberView(
                "",
                MemberView.Role.PRODUCER,
                producer.clientId(),
                address,
                "",
                0,
                Instant.ofEpochMilli(producer.sinceMs()),
                addresses(address));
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
                Instant.ofEpochMilli(shard.timeMs() - active.presentMs()),
                addresses(poller.address()));
    }

    private MemberView view(String group, CoordinatedMember member) {
        return new MemberView(
                group,
                MemberView.Role.CONSUMER,
                member.id(),
                member.address(),
                "KAFKA",
                0,
                Instant.ofEpochMilli(member.sinceMs()),
                addresses(member.address()),
                member.clientId());
    }

    private @Nullable List<String> addresses(String address) {
        return shard.label() == null ? null : List.of(address);
    }

    /**
     * In a cluster, a client also registers through the follower that routes list as a second broker. The same id on
     * two hosts stays two members, so that operators can see the clash.
     */
    static Collection<List<Member>> byClient(List<Member> members) {
        return members.stream()
                .collect(Collectors.groupingBy(Members::clientKey, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    private static String clientKey(Member member) {
        String address = member.connection().remoteAddress();
        return address.substring(0, address.lastIndexOf(':') + 1) + member.clientId();
    }

    private List<MemberView> views(String group, MemberView.Role role, List<Member> members) {
        return byClient(members).stream()
                .map(ofClient -> view(group, role, ofClient))
                .toList();
    }

    private MemberView view(String group, MemberView.Role role, List<Member> ofClient) {
        Member member = ofClient.get(0);
        List<String> addresses =
                ofClient.stream().map(each -> each.connection().remoteAddress()).toList();
        long presentMs = shard.membership().presentMs(member.connection());
        return new MemberView(
                group,
                role,
                member.clientId(),
                member.connection().remoteAddress(),
                member.language(),
                member.version(),
                presentMs < 0 ? null : Instant.ofEpochMilli(shard.timeMs() - presentMs),
                addresses.size() == 1 ? addresses(addresses.get(0)) : addresses);
    }

    @Override
    public ConsumerReport describe(String group, String clientId, boolean withThreads) {
        for (Pollers.Active active : pollers(group)) {
            if (active.poller().clientId().equals(clientId)
                    && !active.poller().settings().isEmpty()) {
                return ConsumerReport.of(active.poller().settings());
            }
        }
        ConsumerReport report =
                ShardAccess.await(shard.broker().consumerInspector().describe(group, clientId, withThreads));
        List<ConsumerReport.Held> numbered = report.partitions().stream()
                .map(held -> held.withNumber(partitionNumber(held)))
                .toList();
        return new ConsumerReport(
                report.settings(), report.subscriptions(), numbered, report.topics(), report.threads());
    }

    private @Nullable Integer partitionNumber(ConsumerReport.Held held) {
        if (shard.brokerName().equals(held.broker())) {
            return shard.partitionNumber(held.topic(), held.partition());
        }
        return shard.broker().peerShards().stream()
                .filter(peer -> peer.brokerName().equals(held.broker()))
                .map(peer -> shard.broker().partitionMap(held.topic()).partition(peer.number(), held.partition()))
                .filter(number -> number >= 0)
                .findFirst()
                .orElse(null);
    }

    @Override
    public ConsumerTrial consume(String group, String clientId, String topic, String id) {
        shard.principal().requireOperator();
        Messages messages = new Messages(shard);
        MessageView message = messages.get(topic, id);
        byte[][] record = {null};
        boolean found = messages.read(
                OffsetMessageId.decode(message.offsetId()).position(), (buffer, index, length, offset) -> {
                    record[0] = new byte[length];
                    buffer.getBytes(index, record[0]);
                    return true;
                });
        if (!found) {
            throw SearchRules.unknownMessage(topic, id);
        }
        return ShardAccess.await(shard.broker().consumerInspector().consume(group, clientId, record[0]));
    }

    @Override
    public void setMode(String group, String topic, Mode mode, int shared) {
        CompletableFuture<String> stored = new CompletableFuture<>();
        Callback<String> callback = Callback.of(stored::complete, stored::completeExceptionally);
        new Assignments(shard.broker(), rules)
                .set(shard.producer(), topic, group, mode == Mode.LEASE ? "POP" : "PULL", shared, callback);
        ShardAccess.awaitChange(stored);
    }
}
