package io.ternmq.admin.common;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;

/**
 * Deletes a topic only if it has no more than a confirmed number of messages.
 *
 * @param messagesMax the stored and the delayed messages together
 */
public record BoundedDeletion(String topic, long messagesMax) {
    /** Deletes the topic, and returns its last state. */
    public TopicView apply(AdminAreas admin) {
        try {
            return admin.topics().deleteWithin(topic, messagesMax);
        } catch (AdminException rejection) {
            if (!rejection.isUnsupported() || admin.topics().get(topic).purpose() != TopicAdmin.Purpose.NORMAL) {
                throw rejection;
            }
            // A leader of version 0.6 lacks the operation.
            return closeAndApply(admin.topics(), admin.timers(), () -> Plans.requireComplete(admin));
        }
    }

    /**
     * For an application's topic that no single write can count and delete. The topic is read-only from its last count
     * to its deletion. The first count spares the producers if the deletion is rejected anyway.
     *
     * @param requireComplete throws if a shard is missing from an earlier result, or has not applied an earlier change
     */
    public TopicView closeAndApply(TopicAdmin topics, TimerAdmin timers, Runnable requireComplete) {
        boolean wasWritable = topics.get(topic).writable();
        Runnable check = () -> {
            long count = count(topics, timers);
            requireComplete.run();
            require(count);
        };
        check.run();
        setWritable(topics, false);
        try {
            check.run();
        } catch (RuntimeException rejection) {
            throw reopen(topics, wasWritable, rejection);
        }
        try {
            return topics.delete(topic);
        } catch (AdminException rejection) {
            // A deletion that may have been stored must not be followed by a change of the topic.
            boolean mayBeGone = rejection.kind() == AdminException.Kind.UNAVAILABLE
                    || rejection.kind() == AdminException.Kind.NOT_FOUND;
            throw mayBeGone ? rejection : reopen(topics, wasWritable, rejection);
        }
    }

    /** Counts the delayed messages first, so that one which becomes due meanwhile is not overlooked. */
    public long count(TopicAdmin topics, TimerAdmin timers) {
        long delayed = timers.counts().getOrDefault(topic, 0L);
        return delayed + topics.get(topic).messages();
    }

    public void require(long count) {
        if (count > messagesMax) {
            throw AdminException.invalid(excess(count));
        }
    }

    /** Returns the error message for a count above the bound. */
    public String excess(long count) {
        return "topic " + topic + " now has " + count + " messages (expected: at most " + messagesMax
                + ", as confirmed); stop its producers, and try again";
    }

    private RuntimeException reopen(TopicAdmin topics, boolean wasWritable, RuntimeException rejection) {
        try {
            if (wasWritable) {
                setWritable(topics, true);
            }
            return rejection;
        } catch (AdminException failure) {
            return new AdminException(
                    AdminException.Kind.UNAVAILABLE,
                    AdminException.PARTLY_DONE,
                    rejection.getMessage() + "; the topic is not deleted, but may still be read-only: "
                            + failure.detail());
        }
    }

    private void setWritable(TopicAdmin topics, boolean isWritable) {
        var _ = topics.update(topic, new TopicAdmin.Change(null, null, null, null, isWritable, null));
    }
}
