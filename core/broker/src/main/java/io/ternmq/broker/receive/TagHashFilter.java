package io.ternmq.broker.receive;

import io.ternmq.log.TagFilter;
import io.ternmq.protocol.member.TopicSubscription;
import java.util.Arrays;

/** Filters by the hashes of the subscribed tags. The client compares the actual tags. */
final class TagHashFilter implements TagFilter {
    private final int[] ascending;

    static TagFilter of(TopicSubscription topicSubscription) {
        int[] hashes = topicSubscription.tagHashes();
        return hashes.length == 0 ? TagFilter.ALL : new TagHashFilter(hashes);
    }

    /** @param ascending sorted hashes; must not be modified afterwards */
    TagHashFilter(int[] ascending) {
        this.ascending = ascending;
    }

    @Override
    public boolean matches(int tagHash) {
        return Arrays.binarySearch(ascending, tagHash) >= 0;
    }
}
