package io.ternmq.node.admin.grant;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A schedule belongs to its topic. It holds a message, so seeing it needs the right to browse that topic. Changing it
 * also needs the rights to manage the topic and to send to it.
 */
final class ScheduleGrants {
    /** With {@link #BODIES_BYTES_MAX}, keeps one user from using up the server's limits. */
    static final int COUNT_MAX = LimitKind.USER_SCHEDULES.max();

    static final long BODIES_BYTES_MAX = 1024 * 1024;

    static final Map<String, GrantRules.Rule> RULES = Map.of(
            "schedules.list", call -> call.<ScheduleAdmin.Status>visibleItems(status -> isVisible(call, status)),
            "schedules.get", call -> visible(call, call.subject()),
            "schedules.times", ScheduleGrants::times,
            "schedules.put", ScheduleGrants::put,
            "schedules.delete", ScheduleGrants::change,
            "schedules.pause", ScheduleGrants::change,
            "schedules.resume", ScheduleGrants::change,
            "schedules.run", ScheduleGrants::change);

    private ScheduleGrants() {}

    static boolean isVisible(GrantedCall call, ScheduleAdmin.Status status) {
        return call.user()
                .mayReadMessage(status.schedule().topic(), status.schedule().properties()::get);
    }

    private static ScheduleAdmin.Status visible(GrantedCall call, String name) {
        call.user().requireList();
        return requireVisible(call, call.asOwner().schedules().get(name));
    }

    static ScheduleAdmin.Status requireVisible(GrantedCall call, ScheduleAdmin.Status status) {
        if (!isVisible(call, status)) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED,
                    "schedule: " + status.schedule().name() + " (expected: one for a topic that the user '"
                            + call.user().name() + "' may read)");
        }
        return status;
    }

    static void requireChange(Principal user, String topic) {
        user.requireManageTopic(topic);
        user.requireSend(topic);
        user.requireBrowse(topic);
    }

    private static @Nullable Object times(GrantedCall call) {
        call.user().requireList();
        return call.run();
    }

    private static ScheduleAdmin.Status change(GrantedCall call) {
        requireChange(call.user(), visible(call, call.subject()).schedule().topic());
        return requireVisible(call, call.result()); // it may have been replaced since the check
    }

    private static ScheduleAdmin.Status put(GrantedCall call) {
        ScheduleAdmin.Schedule schedule = call.argument(0);
        requireChange(call.user(), schedule.topic());
        int count = 1;
        long bytes = schedule.body().length;
        boolean isNew = true;
        for (ScheduleAdmin.Status other : call.asOwner().schedules().list()) {
            if (other.schedule().name().equals(schedule.name())) {
                requireChange(
                        call.user(), requireVisible(call, other).schedule().topic());
                isNew = false;
            } else if (call.user().mayManageTopic(other.schedule().topic())) {
                count++;
                bytes += other.schedule().body().length;
            }
        }
        if ((isNew && count > COUNT_MAX) || bytes > BODIES_BYTES_MAX) {
            call.hit(LimitKind.USER_SCHEDULES);
            throw AdminException.invalid("schedules for your topics: " + count + " with " + bytes
                    + " bytes of bodies (expected: at most " + COUNT_MAX + " with " + BODIES_BYTES_MAX
                    + " bytes; an operator can add more)");
        }
        return call.result();
    }
}
