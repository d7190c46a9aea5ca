package io.ternmq.node.admin.grant;

import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.MemberView;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Any right on a group shows its members and leases. Managing it also allows moving its offsets. */
final class GroupGrants {
    static final Map<String, GrantRules.Rule> RULES = Map.ofEntries(
            Map.entry("topics.groups", GroupGrants::groupsOfTopic),
            Map.entry(
                    "groups.allSettings",
                    call -> call.<GroupAdmin.Settings>visibleItems(
                            group -> call.user().mayViewGroup(group.name()))),
            Map.entry("members.list", GroupGrants::members),
            Map.entry("members.describe", GroupGrants::describe),
            Map.entry("members.consume", GroupGrants::consume),
            Map.entry("offsets.inFlight", GroupGrants::inFlight),
            Map.entry("offsets.blockedKeys", GroupGrants::blockedKeys),
            Map.entry("offsets.fairKeys", GroupGrants::fairKeys),
            Map.entry("offsets.checkpoint", GroupGrants::inTopic),
            Map.entry("offsets.skip", GroupGrants::inTopic),
            Map.entry("offsets.previewSkip", GroupGrants::inTopic),
            Map.entry("offsets.copy", GroupGrants::copy));

    private GroupGrants() {}

    private static List<TopicAdmin.TopicGroup> groupsOfTopic(GrantedCall call) {
        call.user().requireViewTopic(call.subject());
        return call.visibleItems(group -> call.user().mayViewGroup(group.group()));
    }

    /**
     * Pages after filtering, because a cursor is the name of a member. A producer without a group can belong to any
     * team, so no grant shows it, not even one on the group {@code *}.
     */
    private static Page<MemberView> members(GrantedCall call) {
        call.user().requireList();
        List<MemberView> visible = Page.all(page -> call.asOwner().members().list(call.subject(), page)).stream()
                .filter(member -> !member.group().isEmpty() && call.user().mayViewGroup(member.group()))
                .toList();
        return Page.byName(visible, member -> member.key() + ' ' + member.address(), call.argument(1));
    }

    /** A report holds the client's settings and threads, which are more than a viewer of the group may see. */
    private static ConsumerReport describe(GrantedCall call) {
        Principal user = call.user();
        user.requireManageGroup(call.subject());
        user.requireNoGuestOf(call.subject());
        ConsumerReport report = call.result();
        return new ConsumerReport(
                report.settings(),
                report.subscriptions().stream()
                        .filter(each -> user.mayViewTopic(each.topic()))
                        .toList(),
                report.partitions().stream()
                        .filter(each -> user.mayViewTopic(each.topic()))
                        .toList(),
                report.topics().stream()
                        .filter(each -> user.mayViewTopic(each.topic()))
                        .toList(),
                report.threads());
    }

    private static ConsumerTrial consume(GrantedCall call) {
        call.user().requireManageGroup(call.subject());
        call.user().requireNoGuestOf(call.subject());
        String topic = call.argument(2);
        MessageView message = call.asUser().messages().get(topic, call.argument(3));
        return call.asOwner().members().consume(call.subject(), call.argument(1), topic, message.offsetId());
    }

    private static List<OffsetAdmin.Given> inFlight(GrantedCall call) {
        call.user().requireViewGroup(call.subject());
        Predicate<String> isVisible = call.user()::mayViewTopic;
        int countMax = call.argument(1);
        return call.<OffsetAdmin.Given>firstVisible(
                call.result(),
                countMax,
                lease -> isVisible.test(lease.topic()),
                () -> call.asOwner().offsets().inFlightIn(call.subject(), topicsOf(call, isVisible), countMax));
    }

    /** An ordering key and a consumer's error are parts of a message. The origin of a retry is not known here. */
    private static List<OffsetAdmin.BlockedKeyView> blockedKeys(GrantedCall call) {
        call.user().requireViewGroup(call.subject());
        Predicate<String> isVisible = topic -> call.user().mayReadMessage(topic, property -> null);
        int countMax = call.argument(1);
        return call.<OffsetAdmin.BlockedKeyView>firstVisible(
                call.result(),
                countMax,
                key -> isVisible.test(key.topic()),
                () -> call.asOwner().offsets().blockedKeysIn(call.subject(), topicsOf(call, isVisible), countMax));
    }

    private static List<String> topicsOf(GrantedCall call, Predicate<String> isVisible) {
        return Stream.concat(
                        call.asOwner().groups().get(call.subject()).topics().stream()
                                .map(GroupView.TopicProgress::topic),
                        Stream.of(Names.retryTopic(call.subject())))
                .filter(isVisible)
                .toList();
    }

    /**
     * A fair key is a part of a message, and its lag is a sum over the group's topics. The user must therefore be allowed
     * to read all of them. The group's retries are copies from those topics.
     */
    private static List<OffsetAdmin.FairKeyView> fairKeys(GrantedCall call) {
        call.user().requireViewGroup(call.subject());
        List<OffsetAdmin.FairKeyView> keys = call.result();
        boolean mayRead = keys.isEmpty()
                || call.asOwner().groups().get(call.subject()).topics().stream()
                        .map(GroupView.TopicProgress::topic)
                        .allMatch(topic -> topic.equals(Names.retryTopic(call.subject()))
                                || call.user().mayReadMessage(topic, property -> null));
        if (!mayRead) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED,
                    "the fair keys of the group '" + call.subject()
                            + "' need the right to receive from all its topics");
        }
        return keys;
    }

    private static @Nullable Object inTopic(GrantedCall call) {
        call.user().requireViewGroup(call.subject());
        call.user().requireViewTopic(call.argument(1));
        if (!call.call().operation().isRead()) {
            call.user().requireManageGroup(call.subject());
        }
        return call.run();
    }

    private static @Nullable Object copy(GrantedCall call) {
        String source = call.argument(1);
        call.user().requireManageGroup(call.subject());
        call.user().requireViewGroup(source);
        if (call.call().arguments().get(2) instanceof String topic) {
            call.user().requireViewTopic(topic);
            return call.run();
        }
        for (GroupView.TopicProgress visible :
                call.asUser().groups().get(source).topics()) {
            call.asOwner().offsets().copy(call.subject(), source, visible.topic());
        }
        return null;
    }
}
