package io.ternmq.broker.member;

import org.jspecify.annotations.Nullable;

/**
 * A member of a coordinated group, as the metadata shard stores it.
 *
 * @param instanceId null unless the member is static
 * @param protocolState its subscription and assignment, whose layout depends on the group's protocol
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StoredMember(
        CoordinatedMember shown, @Nullable String instanceId, byte[] protocolState) {}
