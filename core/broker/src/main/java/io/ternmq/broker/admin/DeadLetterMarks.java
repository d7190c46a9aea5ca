package io.ternmq.broker.admin;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.broker.legacy.RedrivenLettersText;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.state.StateWrite;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Which dead letters of a topic are resolved: all below the floor of its {@link RedriveMarks}, and those above it that
 * its {@link ResolvedPages} mark. Below feature level 7, the first row holds these too. One admin thread owns it.
 */
final class DeadLetterMarks {
    /** By dead-letter topic, broker and queue id. */
    static final StateType<RedrivenLetters> MARKS =
            StateType.of(StateKind.REDRIVE_MARKS, RedrivenLetters.class, new RedrivenLettersText());

    private final ShardAccess shard;
    private final Topic topic;
    private final int queueNo;
    private final RedriveMarks row;
    private final ResolvedPages pages;
    private final IndexEntries entry = new IndexEntries(1);
    private RedrivenLetters stored;

    /** What one or more marks have changed. As a rule, it is stored atomically with a resent message. */
    record Changes(StateKey<RedrivenLetters> key, @Nullable RedrivenLetters row, ResolvedPages.Changes pages)
            implements AppendRule {
        /** Stores the changes without a message. */
        void store(Decision decision) {
            decision.requireSpace(Decision.RECORDS_BYTES);
            admit(decision);
            apply(decision);
        }

        private void admit(Decision decision) {
            if (row != null) {
                var write = new StateWrite(decision.state(), key, row);
                write.requireCapacity(false);
                decision.requireHeadroom(MemoryUse.METADATA, write.growthBytes());
            }
            pages.admit(decision);
        }

        private void apply(Decision decision) {
            if (row != null) {
                decision.put(key, row);
            }
            pages.apply(decision);
        }

        @Override
        public boolean admits(Command command, Decision decision) {
            try {
                admit(decision);
                return true;
            } catch (RejectedException rejection) {
                command.reject(rejection.errorCode(), rejection.detail());
                return false;
            }
        }

        @Override
        public void appended(EncodedMessage message, Decision decision) {
            apply(decision);
        }
    }

    /** Loads the marks. If the queue was recreated since they were saved, their floor is reset. */
    DeadLetterMarks(ShardAccess shard, Topic topic) {
        this.shard = shard;
        this.topic = topic;
        this.queueNo = topic.queueNo(0);
        this.stored = shard.shard().catalog().table().getOrDefault(key(shard, topic), RedrivenLetters.NONE);
        this.row = new RedriveMarks(stored);
        this.pages = new ResolvedPages(shard.shard().catalog().table(), topic.name(), queueNo);
        if (row.floor() > shard.queues().minOffset(queueNo) && row.fenceOffset() >= 0 && !isFenceIntact()) {
            row.resetFloor();
        }
        row.advanceFloor(shard.queues().minOffset(queueNo));
    }

    static StateKey<RedrivenLetters> key(ShardAccess shard, Topic topic) {
        return MARKS.key(topic.name(), shard.brokerName(), "0");
    }

    private boolean isFenceIntact() {
        return shard.queues().copy(queueNo, row.fenceOffset(), 1, entry) == 1
                && entry.firstOffset() == row.fenceOffset()
                && firstPosition(row.fenceOffset(), entry.position(0)) == row.fencePosition();
    }

    /** Returns an offset below which every dead letter is resolved or deleted. */
    long floor() {
        return row.floor();
    }

    long unresolvedBefore(long end) {
        return Math.max(0, end - floor() - row.aheadCount() - pages.countFrom(floor()));
    }

    /** @param position the dead letter's position in the log, which few calls need */
    boolean isResolved(long offset, LongSupplier position) {
        return offset < floor()
                || pages.contains(offset)
                || (row.aheadCount() > 0 && row.isRedriven(offset, firstPosition(offset, position.getAsLong())));
    }

    /** @throws RejectedException if too many dead letters are resolved before an older one */
    void add(long offset, long position) {
        raiseFloor();
        if (isResolved(offset, () -> position)) {
            return;
        }
        if (offset > floor() && shard.broker().catalog().featureLevel().has(Feature.RESOLVED_PAGES)) {
            if (!pages.add(offset, floor())) {
                throw overLimit(LimitKind.RESOLVED_DEAD_LETTERS, "");
            }
        } else if (offset > floor() && !row.hasCapacity()) {
            throw overLimit(LimitKind.REDRIVEN_DEAD_LETTERS, ", or finalize the upgrade");
        } else {
            row.markRedriven(offset, firstPosition(offset, position));
            raiseFloor();
        }
    }

    private RejectedException overLimit(LimitKind limit, String remedy) {
        shard.broker().memory().limits().hit(limit, topic.name());
        return AdminErrors.illegal("too many dead letters are resolved before the one at offset " + floor()
                + "; resolve that one" + remedy);
    }

    /** Returns what has changed since the last call. */
    Changes takeChanges() {
        RedrivenLetters now = row.stored();
        boolean isChanged = !now.equals(stored);
        stored = now;
        return new Changes(key(shard, topic), isChanged ? now : null, pages.takeChanges(floor()));
    }

    /** Advances the floor past dead letters that are deleted or resolved. */
    private void raiseFloor() {
        while (floor() < shard.queues().maxOffset(queueNo)) {
            row.advanceFloor(pages.firstUnmarked(floor()) - 1); // only the last of a run becomes the fence
            long at = floor();
            if (shard.queues().copy(queueNo, at, 1, entry) != 1 || entry.firstOffset() != at || entry.isHole(0)) {
                row.advanceFloor(at + 1);
            } else if (isResolved(at, () -> entry.position(0))) {
                row.markRedriven(at, firstPosition(at, entry.position(0)));
            } else {
                return;
            }
        }
    }

    /** Returns the log position at which the dead letter was first stored, because retention may have moved it. */
    private long firstPosition(long offset, long position) {
        Long first = offset < shard.queues().movedEnd(queueNo)
                ? shard.reader().readOne(queueNo, offset, shard.scratch(), FormerPosition::first)
                : null;
        return first == null ? position : first;
    }
}
