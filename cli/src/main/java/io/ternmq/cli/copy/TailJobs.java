package io.ternmq.cli.copy;

import io.ternmq.admin.TimerAdmin.TimedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides between the two sites' versions of one topic's delayed messages. Two messages are versions of each other if
 * they have the same job key, or if one was rescheduled from the other. The later version wins, as it would have on one
 * site. Not thread-safe.
 */
final class TailJobs {
    /** By the keys in the old site's tail, what the new site has. */
    private final Map<String, Versions> byKey = new HashMap<>();

    /** @param firedSentMs when the new site's producers sent the jobs that have fired there */
    private record Versions(List<Pending> pending, NavigableSet<Long> firedSentMs) {}

    /**
     * @param scheduledMs when a site first stored it
     * @param isGone whether the old site neither has it nor has delivered it
     */
    private record Pending(String handle, long sentMs, long scheduledMs, boolean isGone, boolean canSupersede) {}

    static boolean isJob(StoredMessage message) {
        return message.reserved().containsKey(PropertyNames.JOB_KEY);
    }

    private static boolean isVersioned(StoredMessage message) {
        return isJob(message)
                || message.reserved().containsKey(PropertyNames.RESCHEDULED)
                || message.properties().containsKey(PropertyNames.REDRIVEN_FROM);
    }

    private static String keyOf(StoredMessage message) {
        return isJob(message)
                ? "job " + message.reserved().get(PropertyNames.JOB_KEY)
                : "message " + Arrays.hashCode(message.body()) + " " + message.id();
    }

    private @Nullable Versions versionsOf(StoredMessage message) {
        return byKey.isEmpty() ? null : byKey.get(keyOf(message));
    }

    /** Notes a message of the old site's tail. These come before the new site's. */
    void addOld(StoredMessage message) {
        if (isVersioned(message)) {
            byKey.computeIfAbsent(keyOf(message), key -> new Versions(new ArrayList<>(), new TreeSet<>()));
        }
    }

    /** Notes a delayed message of the new site, and returns whether the tail has a version of it. */
    boolean addPending(TimedMessage timer, StoredMessage message, boolean isGone) {
        Versions versions = versionsOf(message);
        if (versions != null && !timer.handle().isEmpty()) {
            long sentMs = message.sentAt().toEpochMilli();
            // A copy from another tail was stored long after it was scheduled.
            long scheduledMs = CopyMark.of(message) == null ? message.storedAt().toEpochMilli() : sentMs;
            versions.pending.add(new Pending(timer.handle(), sentMs, scheduledMs, isGone, isVersioned(message)));
        }
        return versions != null;
    }

    /** Notes a message that the new site has stored since the branch time. */
    void addStored(StoredMessage message, long branchMs) {
        Versions versions = isJob(message) ? versionsOf(message) : null;
        if (versions != null && message.sentAt().toEpochMilli() > branchMs) {
            versions.firedSentMs.add(message.sentAt().toEpochMilli());
        }
    }

    /** Returns whether the new site has got a later version while this delayed message would have been pending. */
    boolean isSuperseded(StoredMessage old, long dueMs) {
        Versions versions = isVersioned(old) ? versionsOf(old) : null;
        if (versions == null) {
            return false;
        }
        long scheduledMs = old.storedAt().toEpochMilli();
        Long firedSentMs = versions.firedSentMs.higher(old.sentAt().toEpochMilli());
        return (firedSentMs != null && firedSentMs < dueMs)
                || versions.pending.stream()
                        .anyMatch(other -> other.canSupersede
                                && other.isGone
                                && other.scheduledMs > scheduledMs
                                && other.scheduledMs < dueMs);
    }

    /** Returns the handles of the new site's delayed messages that this message had replaced on the old site. */
    List<String> replacedBy(StoredMessage old, boolean isPending) {
        Versions versions = isVersioned(old) ? versionsOf(old) : null;
        if (versions == null) {
            return List.of();
        }
        // A message that has fired was stored again, so only its producer's clock says when it was scheduled.
        return versions.pending.stream()
                .filter(other -> other.isGone
                        && other.scheduledMs <= old.storedAt().toEpochMilli()
                        && (isPending || other.sentMs <= old.sentAt().toEpochMilli()))
                .map(Pending::handle)
                .toList();
    }
}
