package io.ternmq.admin.common;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.MqttAdmin;
import io.ternmq.admin.Owed;
import io.ternmq.admin.Page;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups and MQTT sessions that nobody has used for some time.
 *
 * @param prefix of the name or the client id; empty for all
 */
public record UnusedHolders(Set<Kind> kinds, String prefix, long unusedMs, int countMax) {

    public enum Kind {
        GROUP,
        SESSION
    }

    /**
     * A holder, with what it is owed.
     *
     * @param unconsumed the messages that it would never get if it were deleted
     * @param bytes with the dead letters; null for a session, whose queue has only references
     * @param deadLetters they outlive their group
     */
    public record Holder(
            Kind kind,
            String name,
            Instant unusedSince,
            long unconsumed,
            @Nullable Long bytes,
            long deadLetters) {

        /** Returns false if it has been used or deleted since it was found. */
        public boolean delete(AdminAreas admin) {
            if (kind == Kind.SESSION) {
                return admin.mqtt().deleteUnusedSession(name, unusedSince);
            }
            try {
                return AdminException.ifFound(() -> admin.groups().deleteUnused(name, unusedSince))
                        .isPresent();
            } catch (AdminException rejection) {
                if (!rejection.code().equals(AdminException.IN_USE)) {
                    throw rejection;
                }
                return false;
            }
        }
    }

    /** Returns the groups and then the sessions, each by name. Throws if a shard is missing. */
    public List<Holder> find(AdminAreas admin) {
        List<Holder> found = new ArrayList<>();
        if (kinds.contains(Kind.GROUP)) {
            addGroups(admin, found);
        }
        if (kinds.contains(Kind.SESSION)) {
            addSessions(admin.mqtt(), found);
        }
        Plans.requireComplete(admin);
        return found;
    }

    private void addGroups(AdminAreas admin, List<Holder> found) {
        List<GroupAdmin.Use> all = admin.groups().use(null);
        Plans.requireComplete(admin);
        for (GroupAdmin.Use use : all) {
            Instant since = use.unusedSince();
            if (since != null
                    && use.unusedMs() >= unusedMs
                    && use.group().startsWith(prefix)
                    && found.size() < countMax) {
                AdminException.ifFound(() -> admin.groups().owed(use.group()))
                        .ifPresent(owed -> found.add(new Holder(
                                Kind.GROUP,
                                use.group(),
                                since,
                                owed.stream().mapToLong(Owed::unconsumed).sum(),
                                owed.stream().mapToLong(Owed::bytes).sum(),
                                owed.stream().mapToLong(Owed::dead).sum())));
            }
        }
    }

    private void addSessions(MqttAdmin mqtt, List<Holder> found) {
        var query = new MqttAdmin.SessionQuery(prefix, "", false, unusedMs);
        for (String next = ""; next != null && found.size() < countMax; ) {
            Page<MqttAdmin.MqttSessionView> page =
                    mqtt.sessions(query, new Page.Request(next, Math.min(Page.LIMIT_MAX, countMax - found.size())));
            for (MqttAdmin.MqttSessionView session : page.items()) {
                Instant since = session.offlineSince();
                if (since != null) {
                    found.add(new Holder(Kind.SESSION, session.clientId(), since, session.queuedMessages(), null, 0));
                }
            }
            next = page.next();
        }
    }
}
