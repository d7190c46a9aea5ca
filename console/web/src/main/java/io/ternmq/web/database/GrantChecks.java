package io.ternmq.web.database;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.DeadLetterAdmin.DeadLetter;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.Role;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.DeclaredTopics;
import io.ternmq.admin.common.PageSize;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.naming.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks grants for the admin operations that applications may call. A broker checks them itself, but the database
 * engine has no users. An operation that is not listed here needs a role.
 */
final class GrantChecks {

    private static final int REFILLS_MAX = 100;

    private GrantChecks() {}

    /** Executes the call if the principal is authorized, and filters the result to what the principal may view. */
    static @Nullable Object invoke(Principal principal, AdminCall call, AdminAreas target) {
        if (call.operation().requiredRole() != Role.APPLICATION) {
            return call.applyTo(target);
        }
        check(principal, call);
        if (principal.mayRead()) {
            return call.applyTo(target);
        }
        return switch (call.operation().name()) {
            case "topics.list" -> visibleTopics(principal, call, target.topics());
            case "groups.list" -> visibleGroups(principal, call, target.groups());
            case "groups.owed" ->
                target.groups().owed(name(call)).stream()
                        .filter(owed -> principal.mayViewTopic(owed.topic()))
                        .toList();
            case "groups.use" ->
                target.groups().use((String) call.arguments().get(0)).stream()
                        .filter(use -> principal.mayViewGroup(use.group()))
                        .toList();
            case "groups.lanes" ->
                target.groups().lanes(name(call)).stream()
                        .filter(lane -> principal.mayViewTopic(lane.topic()))
                        .toList();
            case "deadLetters.summaries" ->
                target.deadLetters().summaries().stream()
                        .filter(summary -> principal.mayViewTopic(Names.deadLetterTopic(summary.group())))
                        .toList();
            case "messages.browse" -> readable(principal, call, target, (MessageView message) -> message);
            case "deadLetters.list", "deadLetters.search", "deadLetters.select" ->
                readable(principal, call, target, DeadLetter::message);
            case "deadLetters.read" -> {
                var page = (Page<?>) Objects.requireNonNull(call.applyTo(target));
                yield new Page<>(
                        page.items().stream()
                                .filter(letter -> mayRead(principal, call, ((DeadLetter) letter).message()))
                                .toList(),
                        page.next());
            }
            case "messages.byKey" ->
                ((List<?>) Objects.requireNonNull(call.applyTo(target)))
                        .stream()
                                .filter(message -> mayRead(principal, call, (MessageView) message))
                                .toList();
            case "messages.get", "deadLetters.get" -> {
                Object found = Objects.requireNonNull(call.applyTo(target));
                if (!mayRead(
                        principal, call, found instanceof DeadLetter letter ? letter.message() : (MessageView) found)) {
                    throw SearchRules.unknownMessage(
                            topic(call), String.valueOf(call.arguments().get(1)));
                }
                yield found;
            }
            default -> {
                Object result = call.applyTo(target);
                yield result instanceof GroupView group ? visiblePart(principal, group) : result;
            }
        };
    }

    private static void check(Principal principal, AdminCall call) {
        Object first = call.arguments().isEmpty() ? null : call.arguments().get(0);
        switch (call.operation().name()) {
            case "monitor.health", "monitor.problems" -> {} // AdminGuard hides what the caller may not see
            case "topics.list", "groups.list", "groups.use", "deadLetters.summaries" -> principal.requireList();
            case "topics.get",
                    "topics.countGaps",
                    "topics.countOlder",
                    "topics.partitions",
                    "topics.partitionMap",
                    "topics.settings" -> principal.requireViewTopic(name(call));
            case "groups.get", "groups.owed", "groups.lanes", "groups.settings", "members.ofGroup" ->
                principal.requireViewGroup(name(call));
            case "topics.purge", "topics.purgeWithin", "topics.purgeBefore", "topics.purgePartitions" ->
                principal.requireDeleteTopic(name(call));
            case "topics.create", "topics.createWithTotal", "topics.createWithMap" ->
                principal.requireCreateTopic(name(call));
            case "topics.put",
                    "topics.update",
                    "topics.delete",
                    "topics.remove",
                    "topics.replace",
                    "topics.growToTotal",
                    "topics.putWithTotal" -> principal.requireManageTopic(name(call));
            case "groups.put", "groups.replace" -> {
                principal.requireManageGroup(name(call));
                Map<String, String> attributes = first instanceof GroupAdmin.Settings settings
                        ? settings.attributes()
                        : ((GroupAdmin.Change)
                                        Objects.requireNonNull(call.arguments().get(1)))
                                .attributes();
                DeclaredTopics.of(attributes).forEach(topic -> principal.requireReceive(topic, name(call)));
            }
            case "groups.pause",
                    "groups.resume",
                    "groups.delete",
                    "groups.deleteUnused",
                    "groups.remove",
                    "members.setMode" -> principal.requireManageGroup(name(call));
            case "groups.removeTopic", "groups.isSubscribed" -> {
                principal.requireViewGroup(name(call));
                principal.requireViewTopic(
                        (String) Objects.requireNonNull(call.arguments().get(1)));
                if (!call.operation().isRead()) {
                    principal.requireManageGroup(name(call));
                }
            }
            case "messages.browse", "messages.read", "messages.get", "messages.byKey" ->
                principal.requireBrowse(name(call));
            case "deadLetters.list",
                    "deadLetters.search",
                    "deadLetters.select",
                    "deadLetters.get",
                    "deadLetters.read" -> {
                if (first == null) {
                    principal.requireRead();
                } else {
                    principal.requireBrowse(Names.deadLetterTopic(name(call)));
                }
            }
            case "offsets.preview", "offsets.reset", "offsets.forceReset" -> {
                principal.requireViewGroup(name(call));
                principal.requireViewTopic(((OffsetAdmin.Target)
                                Objects.requireNonNull(call.arguments().get(1)))
                        .topic());
                if (!call.operation().isRead()) {
                    principal.requireManageGroup(name(call));
                }
            }
            default -> {
                if (call.operation().isRead()) {
                    principal.requireRead();
                } else {
                    principal.requireOperator();
                }
            }
        }
    }

    private static String topic(AdminCall call) {
        return call.operation().name().startsWith("deadLetters.") ? Names.deadLetterTopic(name(call)) : name(call);
    }

    private static boolean mayRead(Principal principal, AdminCall call, MessageView message) {
        return principal.mayReadMessage(topic(call), message.properties()::get);
    }

    /** Refills the page after hidden messages, because a short page would reveal that they match the query. */
    @SuppressWarnings("unchecked") // the caller knows the operation's result
    private static <T> Page<T> readable(
            Principal principal, AdminCall call, AdminAreas target, Function<T, MessageView> message) {
        List<@Nullable Object> arguments = new ArrayList<>(call.arguments());
        int pageIndex = List.of(call.operation().method().getParameterTypes()).indexOf(Page.Request.class);
        int limit = ((Page.Request) Objects.requireNonNull(arguments.get(pageIndex))).limit();
        List<T> items = new ArrayList<>();
        PageSize size = new PageSize();
        for (int refills = 0; ; refills++) {
            var page = (Page<T>) Objects.requireNonNull(new AdminCall(call.operation(), arguments).applyTo(target));
            List<T> shown = page.items().stream()
                    .filter(item -> mayRead(principal, call, message.apply(item)))
                    .toList();
            items.addAll(shown);
            boolean fits = shown.stream().map(message).allMatch(view -> size.add(view, view.body().length));
            if (page.next() == null || shown.size() == page.items().size() || !fits || refills == REFILLS_MAX) {
                return new Page<>(items, page.next());
            }
            arguments.set(pageIndex, new Page.Request(page.next(), limit - items.size()));
        }
    }

    private static String name(AdminCall call) {
        Object first = call.arguments().get(0);
        if (first instanceof TopicAdmin.Settings topic) {
            return topic.name();
        } else if (first instanceof GroupAdmin.Settings group) {
            return group.name();
        }
        return first instanceof MessageQuery query ? query.topic() : (String) Objects.requireNonNull(first);
    }

    /** Sorts and pages after filtering, because the database's cursors could reveal hidden topics. */
    private static Page<TopicView> visibleTopics(Principal principal, AdminCall call, TopicAdmin topics) {
        TopicAdmin.Selection selection = argument(call, 0, TopicAdmin.Selection.class);
        List<TopicView> visible = Page.all(part -> topics.list(selection, TopicAdmin.Sort.NAME, part)).stream()
                .filter(topic -> principal.mayViewTopic(topic.name()))
                .toList();
        Page.Request page = argument(call, 2, Page.Request.class);
        return switch (argument(call, 1, TopicAdmin.Sort.class)) {
            case NAME -> Page.byName(visible, TopicView::name, page);
            case RATE -> Page.byValue(visible, TopicView::sentPerSecond, TopicView::name, page);
            case MESSAGES -> Page.byValue(visible, TopicView::messages, TopicView::name, page);
            case WAITING -> Page.byValue(visible, TopicView::waiting, TopicView::name, page);
        };
    }

    /** Like {@link #visibleTopics}. A group's lag counts only the topics that the user may view. */
    private static Page<GroupView> visibleGroups(Principal principal, AdminCall call, GroupAdmin groups) {
        String text = argument(call, 0, String.class);
        List<GroupView> visible = Page.all(part -> groups.list(text, GroupAdmin.Sort.NAME, part)).stream()
                .filter(group -> principal.mayViewGroup(group.name()))
                .map(group -> visiblePart(principal, group))
                .toList();
        Page.Request page = argument(call, 2, Page.Request.class);
        return switch (argument(call, 1, GroupAdmin.Sort.class)) {
            case NAME -> Page.byName(visible, GroupView::name, page);
            case LAG -> Page.byValue(visible, GroupView::lagMessages, GroupView::name, page);
        };
    }

    private static <T> T argument(AdminCall call, int index, Class<T> type) {
        return type.cast(Objects.requireNonNull(call.arguments().get(index)));
    }

    private static GroupView visiblePart(Principal principal, GroupView group) {
        List<GroupView.TopicProgress> topics = group.topics().stream()
                .filter(topic -> principal.mayViewTopic(topic.topic()))
                .toList();
        return new GroupView(
                group.name(),
                group.members(),
                topics.stream().mapToLong(GroupView.TopicProgress::lagMessages).sum(),
                topics.stream()
                        .mapToLong(GroupView.TopicProgress::lagSeconds)
                        .max()
                        .orElse(0),
                group.givenPerSecond(),
                group.deadLetters(),
                group.consumeEnabled(),
                group.broadcastEnabled(),
                group.ordered(),
                group.retriesMax(),
                group.retryDelays(),
                group.attributes(),
                topics);
    }
}
