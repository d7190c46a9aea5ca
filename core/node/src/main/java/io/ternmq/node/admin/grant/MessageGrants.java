package io.ternmq.node.admin.grant;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageTrace;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.SentMessage;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.PageSize;
import io.ternmq.protocol.naming.Names;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A user who may browse a topic can also follow, search and trace its messages. */
final class MessageGrants {
    /** A search looks into each topic in turn, so that other teams' matches cannot crowd out the user's. */
    static final int SEARCHED_TOPICS_MAX = 200;

    static final Map<String, GrantRules.Rule> RULES = Map.of(
            "topics.allSettings",
                    call -> call.<TopicAdmin.Settings>visibleItems(
                            topic -> call.user().mayViewTopic(topic.name())),
            "offsets.heldBackTopics", call -> call.visibleItems(call.user()::mayViewTopic),
            "offsets.removedCount", MessageGrants::removedCount,
            "messages.tail", MessageGrants::tail,
            "messages.search", MessageGrants::search,
            "messages.trace", MessageGrants::trace,
            "messages.traceIn", MessageGrants::traceIn,
            "messages.resend", MessageGrants::resend);

    private MessageGrants() {}

    private static @Nullable Object removedCount(GrantedCall call) {
        call.user().requireViewTopic(call.subject());
        return call.run();
    }

    private static MessageAdmin.Tail tail(GrantedCall call) {
        MessageQuery query = call.argument(0);
        call.user().requireBrowse(query.topic());
        if (Names.isGroupTopic(query.topic()) && !query.filter().equals(MessageQuery.Filter.ALL)) {
            call.user().requireRead(); // the cursor would reveal which hidden messages match the filter
        }
        MessageAdmin.Tail tail = call.result();
        return new MessageAdmin.Tail(
                tail.items().stream()
                        .filter(message -> call.mayRead(query.topic(), message))
                        .toList(),
                tail.cursor(),
                tail.isBehind());
    }

    private static List<MessageView> search(GrantedCall call) {
        String text = call.subject();
        int countMax = call.argument(1);
        int bodyBytesMax = call.argument(2);
        PageSize.checkCount(countMax);
        List<String> topics = call.topics().stream()
                .map(TopicView::name)
                .filter(call.user()::mayReceiveWithoutGroup)
                .toList();
        if (topics.size() > SEARCHED_TOPICS_MAX) {
            throw AdminException.invalid("topics: " + topics.size() + " (expected: at most " + SEARCHED_TOPICS_MAX
                    + " to search them together; search in one topic)");
        }
        MessageAdmin messages = call.asUser().messages();
        List<MessageView> newest = List.of();
        for (String topic : topics) {
            Map<String, MessageView> found = new HashMap<>();
            newest.forEach(message -> found.put(message.offsetId(), message));
            AdminException.ifFound(() -> messages.byKey(topic, text, countMax, bodyBytesMax))
                    .ifPresent(byKey -> byKey.forEach(message -> found.put(message.offsetId(), message)));
            AdminException.ifFound(() -> messages.get(topic, text))
                    .ifPresent(byId -> found.put(byId.offsetId(), byId.truncatedTo(bodyBytesMax)));
            PageSize size = new PageSize();
            newest = found.values().stream()
                    .sorted(Comparator.comparing(MessageView::stored).reversed())
                    .limit(countMax)
                    .takeWhile(message -> size.add(message, message.body().length))
                    .toList();
        }
        return newest;
    }

    /** Returns the id that names exactly the message that the user may read. A hidden one may share its message id. */
    private static String readableOffsetId(GrantedCall call) {
        return call.asUser().messages().get(call.subject(), call.argument(1)).offsetId();
    }

    private static MessageTrace trace(GrantedCall call) {
        MessageAdmin messages = call.asOwner().messages();
        String id = readableOffsetId(call);
        MessageTrace ofAll = messages.trace(call.subject(), id);
        MessageTrace trace = ofAll.truncated() == null
                ? ofAll
                : GrantedCall.narrowed(() -> messages.traceIn(call.subject(), id, call.groupNames()), () -> ofAll);
        return visible(
                call,
                trace,
                ofAll.groups().stream().anyMatch(group -> !call.user().mayViewGroup(group.group())));
    }

    private static MessageTrace traceIn(GrantedCall call) {
        List<String> groups = call.<List<String>>argument(2).stream()
                .filter(call.user()::mayViewGroup)
                .toList();
        return visible(call, call.asOwner().messages().traceIn(call.subject(), readableOffsetId(call), groups), false);
    }

    private static MessageTrace visible(GrantedCall call, MessageTrace trace, boolean hidesGroups) {
        List<MessageTrace.Report> reports = trace.reports().stream()
                .filter(report -> call.user().mayViewGroup(report.group()))
                .toList();
        return new MessageTrace(
                trace.message(),
                trace.groups().stream()
                        .filter(group -> call.user().mayViewGroup(group.group()))
                        .toList(),
                reports,
                !reports.isEmpty(),
                trace.truncated(),
                hidesGroups ? true : null);
    }

    private static SentMessage resend(GrantedCall call) {
        MessageAdmin.Edit edit = call.argument(2);
        String to = Objects.requireNonNullElse(edit.topic(), call.subject());
        call.user().requireSend(to);
        call.requireSendRate();
        return call.asOwner().messages().resend(call.subject(), readableOffsetId(call), edit);
    }
}
