package io.ternmq.mqtt.follow;

import io.ternmq.broker.access.ShardCopy;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.send.Bundle;
import io.ternmq.broker.tail.LogTail;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.message.Place;
import io.ternmq.mqtt.message.Publication;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tails a peer shard's log, from the local replica or else from that shard's leader. The position is checkpointed in
 * the metadata shard, together with the sessions, so a new leader resumes at the same message. Runs on the MQTT event
 * loop, except for the reads.
 */
final class FollowedShard implements Source {
    private static final Logger LOG = LoggerFactory.getLogger(FollowedShard.class);
    private static final long LOOK_MS = 10;
    /** Remote nodes are polled less often. */
    private static final long LOOK_ELSEWHERE_MS = 50;

    /** Each poll scans all tailed queues, so the interval grows with their number. */
    private static final int QUEUES_PER_MS = 1_000;

    private static final long TRY_AGAIN_MS = 500;
    private static final long UNKNOWN = ShardCopy.NOT_OPEN;

    private final Access access;
    private final ShardCopy copy;
    private final Wants wants;
    private final Arrivals arrivals;
    private final LogTail tail;
    private final SettingKey row;
    /** All messages before this position have been processed. */
    private long doneTo = UNKNOWN;

    private long notedTo = UNKNOWN;
    private boolean isFollowed;
    /** True while messages are being routed; the checkpoint is then stored with them. */
    private boolean isRouting;

    /**
     * Creates the tailer.
     *
     * @param row the settings key of its checkpoint
     */
    FollowedShard(Access access, ShardCopy copy, Wants wants, Arrivals arrivals, String row) {
        this.access = access;
        this.copy = copy;
        this.wants = wants;
        this.arrivals = arrivals;
        this.tail = new LogTail(wants);
        this.row = new SettingKey(SettingKey.MQTT, row);
    }

    /** Returns whether tailing can start, which is false while the local replica is opening. */
    boolean isReady() {
        return doneTo != UNKNOWN || copy.position() != ShardCopy.NOT_OPEN;
    }

    /** Starts tailing at the current end of the log. */
    void follow() {
        if (!isFollowed) {
            isFollowed = true;
            doneTo = copy.position();
            later(LOOK_MS);
        }
    }

    /** Resumes tailing from the stored checkpoint, if there is one. */
    void followAgain() {
        String noted = access.broker().catalog().setting(row);
        if (noted == null) {
            follow();
        } else if (!isFollowed) {
            isFollowed = true;
            doneTo = Long.parseLong(noted);
            notedTo = doneTo;
            later(LOOK_MS); // Deferred until all subscriptions are restored.
        }
    }

    private void look() {
        if (wants.isEmpty()) {
            isFollowed = false;
            doneTo = UNKNOWN;
            notedTo = UNKNOWN;
            return;
        }
        long position = copy.position();
        if (doneTo == UNKNOWN) {
            doneTo = position;
        }
        if (position == doneTo) {
            later(LOOK_MS);
            return;
        }
        long from = doneTo;
        boolean isTaken = access.readers(copy)
                .submit(
                        access.own().replies(),
                        scratch -> {
                            List<Publication> messages = new ArrayList<>();
                            long end = copy.read(
                                    tail, from, record -> messages.add(Publication.of(record, copy.number())), scratch);
                            messages.sort(Comparator.comparingLong(Publication::place));
                            return () -> read(messages, end);
                        },
                        () -> later(TRY_AGAIN_MS));
        if (!isTaken) {
            later(TRY_AGAIN_MS);
        }
    }

    private void later(long delayMs) {
        access.own().later(delayMs, this::look);
    }

    private void read(List<Publication> messages, long end) {
        if (end == ShardCopy.NOT_OPEN) {
            later(TRY_AGAIN_MS);
        } else if (messages.isEmpty()) {
            if (end < doneTo) { // A quorum was lost permanently, and the tail of the log with it.
                LOG.warn(
                        "The log of shard {} was truncated; MQTT delivery continues from its new end", copy.number());
            }
            doneTo = end;
            later(copy.isElsewhere() ? LOOK_ELSEWHERE_MS : LOOK_MS + tail.queueCount() / QUEUES_PER_MS);
        } else {
            isRouting = true;
            arrivals.arrived(this, messages, () -> {
                isRouting = false;
                doneTo = end;
                look();
            });
        }
    }

    @Override
    public void noteDone(Publication last, Bundle bundle) {
        note(Place.position(last.place()) + 1, bundle);
    }

    /** Adds the checkpoint to the batch, unless a routing step is about to store it. */
    void note(Bundle bundle) {
        if (!isRouting && doneTo != UNKNOWN) {
            note(doneTo, bundle);
        }
    }

    private void note(long position, Bundle bundle) {
        notedTo = position;
        Bundle unused = bundle.put(row, Long.toString(position));
    }

    /** Returns whether the position is more than the given number of bytes past the checkpoint. */
    boolean hasMoved(long bytes) {
        return !isRouting && doneTo != UNKNOWN && (notedTo == UNKNOWN || doneTo - notedTo > bytes);
    }

    boolean isFollowed() {
        return isFollowed;
    }
}
