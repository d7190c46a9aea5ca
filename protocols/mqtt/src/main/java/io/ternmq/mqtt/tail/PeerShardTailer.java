package io.ternmq.mqtt.tail;

import io.ternmq.broker.core.PeerShardReader;
import io.ternmq.broker.send.AtomicBatch;
import io.ternmq.mqtt.context.MqttContext;
import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.mqtt.message.MessageLocation;
import io.ternmq.shard.catalog.SettingKey;
import io.ternmq.shard.tail.LogTail;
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
final class PeerShardTailer implements TailSource {
    private static final Logger LOG = LoggerFactory.getLogger(PeerShardTailer.class);
    private static final long POLL_MS = 10;
    /** Remote nodes are polled less often. */
    private static final long REMOTE_POLL_MS = 50;

    /** Each poll scans all tailed queues, so the interval grows with their number. */
    private static final int QUEUES_PER_MS = 1_000;

    private static final long RETRY_MS = 500;
    private static final long UNKNOWN = PeerShardReader.NOT_OPEN;

    private final MqttContext mqttContext;
    private final PeerShardReader replica;
    private final SubscriptionCounts filters;
    private final TailListener listener;
    private final LogTail tail;
    private final SettingKey checkpointKey;
    /** All messages before this position have been processed. */
    private long processedTo = UNKNOWN;

    private long checkpointedTo = UNKNOWN;
    private boolean isRunning;
    /** True while messages are being routed; the checkpoint is then stored with them. */
    private boolean isRouting;

    /**
     * Creates the tailer.
     *
     * @param checkpointKey the settings key of its checkpoint
     */
    PeerShardTailer(
            MqttContext mqttContext,
            PeerShardReader replica,
            SubscriptionCounts filters,
            TailListener listener,
            String checkpointKey) {
        this.mqttContext = mqttContext;
        this.replica = replica;
        this.filters = filters;
        this.listener = listener;
        this.tail = new LogTail(filters);
        this.checkpointKey = new SettingKey(SettingKey.MQTT, checkpointKey);
    }

    /** Returns whether tailing can start, which is false while the local replica is opening. */
    boolean isReady() {
        return processedTo != UNKNOWN || replica.position() != PeerShardReader.NOT_OPEN;
    }

    /** Starts tailing at the current end of the log. */
    void start() {
        if (!isRunning) {
            isRunning = true;
            processedTo = replica.position();
            schedulePoll(POLL_MS);
        }
    }

    /** Resumes tailing from the stored checkpoint, if there is one. */
    void resume() {
        String stored = mqttContext.broker().catalog().setting(checkpointKey);
        if (stored == null) {
            start();
        } else if (!isRunning) {
            isRunning = true;
            processedTo = Long.parseLong(stored);
            checkpointedTo = processedTo;
            schedulePoll(POLL_MS); // Deferred until all subscriptions are restored.
        }
    }

    private void poll() {
        if (filters.isEmpty()) {
            isRunning = false;
            processedTo = UNKNOWN;
            checkpointedTo = UNKNOWN;
            return;
        }
        long position = replica.position();
        if (processedTo == UNKNOWN) {
            processedTo = position;
        }
        if (position == processedTo) {
            schedulePoll(POLL_MS);
            return;
        }
        long from = processedTo;
        boolean isSubmitted = mqttContext
                .readers(replica)
                .submit(
                        mqttContext.internalClient().replies(),
                        scratch -> {
                            List<ApplicationMessage> messages = new ArrayList<>();
                            long end = replica.read(
                                    tail,
                                    from,
                                    record -> messages.add(ApplicationMessage.of(record, replica.number())),
                                    scratch);
                            messages.sort(Comparator.comparingLong(ApplicationMessage::location));
                            return () -> onRead(messages, end);
                        },
                        () -> schedulePoll(RETRY_MS));
        if (!isSubmitted) {
            schedulePoll(RETRY_MS);
        }
    }

    private void schedulePoll(long delayMs) {
        mqttContext.internalClient().later(delayMs, this::poll);
    }

    private void onRead(List<ApplicationMessage> messages, long end) {
        if (end == PeerShardReader.NOT_OPEN) {
            schedulePoll(RETRY_MS);
        } else if (messages.isEmpty()) {
            if (end < processedTo) { // A quorum was lost permanently, and the tail of the log with it.
                LOG.warn(
                        "The log of shard {} was truncated; MQTT delivery continues from its new end",
                        replica.number());
            }
            processedTo = end;
            schedulePoll(replica.isRemote() ? REMOTE_POLL_MS : POLL_MS + tail.queueCount() / QUEUES_PER_MS);
        } else {
            isRouting = true;
            listener.onMessages(this, messages, () -> {
                isRouting = false;
                processedTo = end;
                poll();
            });
        }
    }

    @Override
    public void checkpointAfter(ApplicationMessage last, AtomicBatch atomicBatch) {
        checkpoint(MessageLocation.position(last.location()) + 1, atomicBatch);
    }

    /** Adds the checkpoint to the batch, unless a routing step is about to store it. */
    void checkpoint(AtomicBatch atomicBatch) {
        if (!isRouting && processedTo != UNKNOWN) {
            checkpoint(processedTo, atomicBatch);
        }
    }

    private void checkpoint(long position, AtomicBatch atomicBatch) {
        checkpointedTo = position;
        AtomicBatch unused = atomicBatch.put(checkpointKey, Long.toString(position));
    }

    /** Returns whether the position is more than the given number of bytes past the checkpoint. */
    boolean hasAdvanced(long bytes) {
        return !isRouting
                && processedTo != UNKNOWN
                && (checkpointedTo == UNKNOWN || processedTo - checkpointedTo > bytes);
    }

    boolean isRunning() {
        return isRunning;
    }
}
