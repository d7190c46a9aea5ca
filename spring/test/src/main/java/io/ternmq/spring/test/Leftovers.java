package io.ternmq.spring.test;

import io.ternmq.Admin;
import io.ternmq.ScheduleStatus;
import io.ternmq.TernMQ;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.junit.TestClock;
import io.ternmq.runtime.EngineMQ;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a test leaves pending in one queue.
 *
 * @param kept what was waiting before the test, such as the schedules that the application has created at its start
 */
record Leftovers(TernMQ queue, TestClock clock, Set<String> kept) {

    private static final String RETRIES = "%RETRY%";

    static Leftovers all(TernMQ queue, TestClock clock) {
        return new Leftovers(queue, clock, Set.of());
    }

    static Leftovers fromNowOn(TernMQ queue, TestClock clock) {
        Set<String> kept = waiting(queue).keySet();
        kept.removeIf(name -> name.startsWith(RETRIES));
        return new Leftovers(queue, clock, kept);
    }

    /** Returns how many things it has discarded. */
    long discard() {
        Map<String, Runnable> waiting = waiting(queue);
        waiting.keySet().removeAll(kept);
        waiting.values().forEach(Leftovers::runUnlessGone);
        return waiting.size() + discardStored();
    }

    /** Returns the delayed messages, jobs, retries, transactions and schedules, each with the action that discards it. */
    private static Map<String, Runnable> waiting(TernMQ queue) {
        ServerAdmin admin = EngineMQ.engineOf(queue).serverAdmin();
        Map<String, Runnable> waiting = new HashMap<>();
        for (TimerAdmin.TimedMessage timed : Page.all(admin.timers()::pending)) {
            if (timed.topic().startsWith(RETRIES)) {
                waiting.put(timed.topic(), () -> discardRetries(admin, timed.topic()));
            } else {
                waiting.put("timer " + timed.handle(), () -> admin.timers().cancel(timed.handle()));
            }
        }
        admin.transactions()
                .list(Page.LIMIT_MAX)
                .forEach(half -> waiting.put(
                        "transaction " + half.id(), () -> admin.transactions().rollBack(half.id())));
        for (ScheduleStatus schedule : queue.admin().schedules().list()) {
            waiting.put(
                    "schedule " + schedule.name(),
                    () -> queue.admin().schedules().delete(schedule.name()));
        }
        return waiting;
    }

    /** A retry cannot be cancelled, but ends with its topic. Storing the group creates that topic again. */
    private static void discardRetries(ServerAdmin admin, String topic) {
        var _ = admin.topics().remove(topic);
        admin.groups().put(topic.substring(RETRIES.length()), GroupAdmin.Change.NONE);
    }

    /** A listener that is still running may have cancelled it. */
    private static void runUnlessGone(Runnable discard) {
        try {
            discard.run();
        } catch (AdminException e) {
            if (e.kind() != AdminException.Kind.NOT_FOUND) {
                throw e;
            }
        }
    }

    /** A compacted topic is state, such as a table that the application has filled at its start, and so is not purged. */
    private long discardStored() {
        Admin admin = queue.admin();
        List<String> groups = admin.groups();
        List<String> topics = admin.topics();
        List<String> deadLetters = groups.stream()
                .map(admin::deadLetterTopic)
                .filter(topic -> admin.topic(topic).isPresent())
                .toList();
        long count = 0;
        for (String group : groups) {
            List<String> consumed = new ArrayList<>(topics);
            consumed.addAll(deadLetters);
            admin.topic(RETRIES + group).ifPresent(_ -> consumed.add(RETRIES + group));
            for (String topic : consumed) {
                long lag = admin.lag(group, topic).messages();
                if (lag > 0) {
                    admin.reset(group, topic, clock.now().plusMillis(1));
                    count += lag;
                }
            }
            if (deadLetters.contains(admin.deadLetterTopic(group))) {
                count += admin.deadLetters(group).purge();
            }
        }
        for (String topic : topics) {
            String policy = admin.topicSettings(topic)
                    .map(settings -> settings.attributes().getOrDefault("cleanup.policy", ""))
                    .orElse("");
            count += policy.contains("compact") ? 0 : admin.purgeTopic(topic);
        }
        return count;
    }
}
