package io.ternmq.node.admin.merge;

import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.admin.MemberAdmin;
import io.ternmq.admin.MemberView;
import io.ternmq.admin.Page;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The clients of all shards. A client usually has one connection per shard, but is listed only once, with all its
 * addresses.
 */
record AllMembers(ShardCalls calls) implements MemberAdmin {
    /**
     * The suffix that turns a client's key into a page cursor. A shard sorts by key and then address, so this cursor
     * sorts after every connection of that client.
     */
    private static final String AFTER_ADDRESSES = " \uffff";

    @Override
    public List<MemberView> ofGroup(String group) {
        return merge(calls.all(admin -> admin.members().ofGroup(group)));
    }

    @Override
    public Page<MemberView> list(String group, Page.Request page) {
        List<Page<MemberView>> pages =
                calls.all(admin -> admin.members().list(group, page)).toList();
        List<MemberView> all = merge(pages.stream().map(Page::items));
        List<MemberView> items = all.subList(0, Math.min(page.limit(), all.size()));
        boolean hasMore = all.size() > items.size() || pages.stream().anyMatch(part -> part.next() != null);
        return new Page<>(items, hasMore ? items.get(items.size() - 1).key() + AFTER_ADDRESSES : null);
    }

    @Override
    public ConsumerReport describe(String group, String clientId, boolean withThreads) {
        return calls.merged(admin -> admin.members().describe(group, clientId, withThreads), (first, same) -> first);
    }

    @Override
    public ConsumerTrial consume(String group, String clientId, String topic, String id) {
        return new AllMessages(calls).shardOf(topic, id).members().consume(group, clientId, topic, id);
    }

    @Override
    public void setMode(String group, String topic, Mode mode, int shared) {
        calls.broadcast(admin -> admin.members().setMode(group, topic, mode, shared));
    }

    /** Two clients with the same id in one shard stay separate, so that operators can see the duplicate. */
    private static List<MemberView> merge(Stream<List<MemberView>> shards) {
        Map<String, MemberView> members = new TreeMap<>();
        shards.forEach(ofShard -> {
            Map<String, Integer> counts = new HashMap<>();
            for (MemberView member : ofShard) {
                members.merge(
                        member.key() + " " + counts.merge(member.key(), 1, Integer::sum), member, MemberView::merge);
            }
        });
        return List.copyOf(members.values());
    }
}
