package io.ternmq.jdbc.admin;

import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.admin.MemberAdmin;
import io.ternmq.admin.MemberView;
import io.ternmq.admin.Page;
import java.util.Comparator;
import java.util.List;

/**
 * The consumers of a queue in a database. Only their names and settings are known, and they cannot be contacted. Producers do not
 * register.
 */
record DatabaseMemberAdmin(AdminContext context) implements MemberAdmin {

    @Override
    public List<MemberView> ofGroup(String group) {
        return members(context.catalog().group(group).name());
    }

    @Override
    public Page<MemberView> list(String group, Page.Request page) {
        return Page.byName(members(group), MemberView::key, page);
    }

    private List<MemberView> members(String group) {
        return context.progress().members().values().stream()
                .flatMap(List::stream)
                .filter(each -> group.isEmpty() || each.group().equals(group))
                .map(each -> new MemberView(
                        each.group(), MemberView.Role.CONSUMER, each.member(), "", "JAVA", 0, null, null))
                .sorted(Comparator.comparing(MemberView::key))
                .toList();
    }

    @Override
    public ConsumerReport describe(String group, String clientId, boolean withThreads) {
        if (withThreads) {
            throw Rejections.unsupported("requests to members");
        }
        return context.progress().members().getOrDefault(group, List.of()).stream()
                .filter(each -> each.member().equals(clientId))
                .map(each -> ConsumerReport.of(each.settings()))
                .findFirst()
                .orElseThrow(() -> Rejections.unknown("member", clientId));
    }

    @Override
    public ConsumerTrial consume(String group, String clientId, String topic, String id) {
        throw Rejections.unsupported("requests to members");
    }

    @Override
    public void setMode(String group, String topic, Mode mode, int shared) {
        throw Rejections.unsupported("consumption modes");
    }
}
