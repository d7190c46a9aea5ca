package io.ternmq.broker.receive;

import io.ternmq.broker.member.Subscription;
import io.ternmq.log.TagFilter;
import java.util.Arrays;

/** Filters by the hashes of the subscribed tags. The client compares the actual tags. */
final class TagHashes implements TagFilter {
    private final int[] ascending;

    static TagFilter of(Subscription subscription) {
        int[] hashes = subscription.tagHashes();
        return hashes.length == 0 ? TagFilter.ALL : new TagHashes(hashes);
    }

    /** @param ascending sorted hashes; must not be modified afterwards */
    TagHashes(int[] ascending) {
        this.ascending = ascending;
    }

    @Override
    public boolean matches(int tagHash) {
        return Arrays.binarySearch(ascending, tagHash) >= 0;
    }
}
