package io.ternmq.cli.command;

import io.ternmq.InvalidRequestException;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.InPartition;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.cli.text.NearestWord;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks up topics, groups and delayed messages through the admin interface. If one does not exist, the error is worded
 * for users of the command line.
 */
public final class Lookups {
    private Lookups() {}

    public static List<TopicView> topics(AdminAreas admin, boolean withInternal) {
        return Page.all(
                page -> admin.topics().list(new TopicAdmin.Selection("", withInternal), TopicAdmin.Sort.NAME, page));
    }

    public static List<GroupView> groups(AdminAreas admin) {
        return Page.all(page -> admin.groups().list("", GroupAdmin.Sort.NAME, page));
    }

    /** @throws InvalidRequestException with a spelling suggestion, if there is no such topic */
    public static TopicView topic(AdminAreas admin, String name) {
        Supplier<List<String>> known =
                () -> topics(admin, false).stream().map(TopicView::name).toList();
        return AdminException.ifFound(() -> admin.topics().get(name))
                .orElseThrow(() -> missing("topic", name, ifPermitted(known, List.of())));
    }

    /** @throws InvalidRequestException with a spelling suggestion, if there is no such group */
    public static GroupView group(AdminAreas admin, String name) {
        Supplier<List<String>> known =
                () -> groups(admin).stream().map(GroupView::name).toList();
        return AdminException.ifFound(() -> admin.groups().get(name))
                .orElseThrow(() -> missing("group", name, ifPermitted(known, List.of())));
    }

    /** Returns the error for a name that is not among the known ones. */
    public static InvalidRequestException missing(String kind, String name, List<String> known) {
        String suggestion = NearestWord.of(name, known)
                .map(nearest -> "; did you mean '" + nearest + "'?")
                .orElse("");
        return new InvalidRequestException(kind + " '" + name + "' does not exist" + suggestion
                + " (expected: one that 'tern " + kind + " list' shows)");
    }

    /**
     * Makes a call for optional information, and returns {@code otherwise} if the call is forbidden. The call is
     * forbidden if the user's role does not allow reading the information.
     */
    public static <T> T ifPermitted(Supplier<T> call, T otherwise) {
        try {
            return call.get();
        } catch (AdminException rejected) {
            if (rejected.kind() == AdminException.Kind.FORBIDDEN) {
                return otherwise;
            }
            throw rejected;
        }
    }

    /** Looks up a pending delayed message. Throws if it is missing, or cannot be rescheduled or cancelled. */
    public static TimerAdmin.TimedMessage timer(AdminAreas admin, String topic, String id) {
        TimerAdmin.TimedMessage found = admin.timers().next(topic, id, 1).messages().stream()
                .findFirst()
                .orElseThrow(() -> new InvalidRequestException("no message with id '" + id + "' of topic " + topic
                        + " is pending; 'tern timer list' shows the pending ones"));
        if (found.handle().isEmpty()) {
            throw new InvalidRequestException(
                    "the message " + id + " has a delay level; only a message with a delivery time can be changed");
        }
        return found;
    }

    /** Returns the given broker name, or the name of the only shard if the argument is null. */
    public static String broker(ServerAdmin admin, @Nullable String broker) {
        return broker == null ? admin.shards().get(0) : broker;
    }

    /** A table goes by number. JSON stays in the order of the shards, on which scripts may rely. */
    public static <T extends InPartition> List<T> inOutputOrder(boolean isJson, List<T> partitions) {
        return isJson
                ? partitions
                : partitions.stream()
                        .sorted(Comparator.comparingInt(NumberedPartition::numberOf))
                        .toList();
    }

    public static boolean hasSettings(ServerAdmin admin) {
        return admin.capabilities().contains(Capability.SETTINGS);
    }
}
