package io.ternmq.cli.doctor;

import static io.ternmq.admin.problem.NodeRules.size;

import io.ternmq.admin.StorageUse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Says what takes the space. The list of problems says whether the disk is too full. */
final class StorageCheck {
    static final String NAME = "storage";
    private static final int TOPICS_MAX = 5;

    private StorageCheck() {}

    /** @param timerCounts the waiting messages by topic, which are not part of their topic's size */
    static List<Finding> of(StorageUse use, Map<String, Long> timerCounts) {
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
        String timers = timerCounts.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(TOPICS_MAX)
                .map(count -> count.getKey() + " " + count.getValue())
                .collect(Collectors.joining(", "));
        List<Finding> findings = new ArrayList<>(List.of(kinds));
        if (!topics.isEmpty()) {
            findings.add(Finding.ok(NAME, "the largest topics: " + topics));
        }
        if (!timers.isEmpty()) {
            findings.add(Finding.ok(NAME, "the topics with the most timers: " + timers));
        }
        return findings;
    }
}
