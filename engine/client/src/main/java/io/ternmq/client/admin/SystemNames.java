package io.ternmq.client.admin;

import io.ternmq.admin.NameEscaping;
import java.util.Locale;
import java.util.Set;

/** System topics and groups, which are hidden from listings. */
public final class SystemNames {

    public static final String AUDIT_TOPIC = "TERN_AUDIT";

    private static final Set<String> TOPICS = Set.of(
            "TBW102",
            "SCHEDULE_TOPIC_XXXX",
            "SELF_TEST_TOPIC",
            "BenchmarkTest",
            "OFFSET_MOVED_EVENT",
            "DefaultHeartBeatSyncerTopic",
            "TRANS_CHECK_MAX_TIME_TOPIC",
            AUDIT_TOPIC);

    private static final Set<String> GROUPS = Set.of(
            "TOOLS_CONSUMER",
            "FILTERSRV_CONSUMER",
            "__MONITOR_CONSUMER",
            "SELF_TEST_C_GROUP",
            "CID_ONS-HTTP-PROXY",
            "CID_ONSAPI_PULL",
            "CID_ONSAPI_PERMISSION",
            "CID_ONSAPI_OWNER",
            "DEFAULT_CONSUMER",
            "CID_DefaultHeartBeatSyncerTopic");

    private SystemNames() {}

    /** Returns whether a topic is a system, retry or dead-letter topic. */
    public static boolean isTopic(String name) {
        return TOPICS.contains(name)
                || NameEscaping.isReserved(name)
                || name.toLowerCase(Locale.ROOT).startsWith("rmq_sys_")
                || name.endsWith("_REPLY_TOPIC");
    }

    /** Returns whether a group belongs to a broker or to RocketMQ's tools. */
    public static boolean isGroup(String name) {
        return GROUPS.contains(name)
                || name.startsWith("CID_RMQ_SYS_")
                || name.startsWith("CID_SYS_RMQ_")
                || name.startsWith("CID_rmq_sys_");
    }
}
