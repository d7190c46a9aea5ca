package io.ternmq.admin;

import java.util.List;

/** Connected clients. A client that is connected to several shards is listed once. */
public interface MemberAdmin {
    /** Returns the group's consumers, or throws if the group does not exist. */
    @Requires(Role.APPLICATION)
    List<MemberView> ofGroup(@Name(Name.Of.GROUP) String group);

    /** @param group empty for the members of all groups, and the producers that have sent in the last minute */
    Page<MemberView> list(@Name(Name.Of.GROUP) String group, Page.Request page);

    /** Asks a member for its runtime status. Throws if it is not connected or does not respond. */
    ConsumerReport describe(@Name(Name.Of.GROUP) String group, String clientId, boolean withThreads);

    /** Makes a member consume a message directly, without changing the group's offsets. */
    @Audited(
            value = "member consume",
            parameters = {"subject", "client", "topic", "id"})
    ConsumerTrial consume(@Name(Name.Of.GROUP) String group, String clientId, @Name String topic, String id);

    /**
     * Sets how a group's RocketMQ push consumers consume a topic.
     *
     * @param shared in lease mode, the number of other members with which each member shares its partitions; 0 to
     *     share with all members
     */
    @Audited(
            value = "group mode",
            parameters = {"subject", "topic", "mode", "shared"})
    @Requires(Role.APPLICATION)
    void setMode(@Name(Name.Of.GROUP) String group, @Name String topic, Mode mode, int shared);

    enum Mode {
        /** Each member reads its assigned partitions and commits offsets (pull). */
        OFFSET,
        /** Each member receives from all partitions and acknowledges individual messages (POP). */
        LEASE
    }
}
