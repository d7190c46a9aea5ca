package io.ternmq.cli.doctor;

import static io.ternmq.cli.doctor.NodeChecks.size;

import io.ternmq.admin.StorageUse;
import java.util.List;
import java.util.stream.Collectors;

/** Says what takes the space. The checks of the disk and of health say whether that is a problem. */
final class StorageCheck {
    static final String NAME = "storage";
    private static final int TOPICS_MAX = 5;

    private StorageCheck() {}

    static List<Finding> of(StorageUse use) {
        Finding kinds = Finding.ok(
                NAME,
                ("%s can be freed; messages take %s, retries and dead letters %s, timers %s, internal topics %s,"
                                + " indexes %s and overhead %s")
                        .formatted(
                                size(use.reclaimableBytes() + use.graceBytes()),
                                size(use.messageBytes()),
                                size(use.failedBytes()),
                                size(use.timerBytes()),
                                size(use.internalBytes()),
                                size(use.indexBytes()),
                                size(use.otherBytes() - use.reclaimableBytes())));
        String topics = use.topics().stream()
                .limit(TOPICS_MAX)
                .map(topic -> topic.topic() + " " + size(topic.bytes()))
                .collect(Collectors.joining(", "));
        return topics.isEmpty() ? List.of(kinds) : List.of(kinds, Finding.ok(NAME, "the largest topics: " + topics));
    }
}
