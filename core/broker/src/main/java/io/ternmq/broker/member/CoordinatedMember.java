package io.ternmq.broker.member;

import java.util.List;
import java.util.Map;

/**
 * What operators see of a member that the group coordinator has admitted.
 *
 * @param address its remote host and port
 * @param sinceMs when it joined, in epoch milliseconds
 * @param partitions its partitions, numbered across shards, for each topic that it subscribes to or still owns
 */
public record CoordinatedMember(
        String id, String clientId, String address, long sinceMs, Map<String, List<Integer>> partitions) {

    /** Returns the part of an address that all connections of a process share. */
    public static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':') + 1);
    }
}
