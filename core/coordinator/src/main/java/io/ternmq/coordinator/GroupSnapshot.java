package io.ternmq.coordinator;

import io.ternmq.protocol.member.GroupState;
import java.util.List;

/** A group with its members. */
public record GroupSnapshot(GroupState state, List<MemberState> members) {}
