package io.ternmq.admin.definition;

import static io.ternmq.admin.definition.DefinitionSection.or;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertAdmin.ChannelChange;
import io.ternmq.admin.AlertAdmin.ChannelPreview;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.definition.DefinitionReport.FieldChange;
import java.util.List;
import java.util.Map;

/** The alert channels of a {@link DefinitionPlan}. */
final class ChannelSection implements DefinitionSection<ChannelChange> {
    /** Ends the address of a webhook in an export, in place of its key. */
    private static final String HIDDEN = "/…";

    private final AdminAreas admin;
    private final Map<String, ChannelChange> current;

    ChannelSection(AdminAreas admin, List<ChannelChange> channels) {
        this.admin = admin;
        this.current = DefinitionDocument.byName(channels, ChannelChange::name);
    }

    @Override
    public Kind kind() {
        return Kind.ALERT_CHANNEL;
    }

    @Override
    public Map<String, ChannelChange> current() {
        return current;
    }

    @Override
    public Completed<ChannelChange> complete(String name, ChannelChange given, boolean keeps) {
        ChannelChange before = current.get(name);
        String url = given.url();
        if (url != null && url.endsWith(HIDDEN) && (before == null || !url.equals(before.url()))) {
            throw AdminException.invalid("alert channel " + name + ": url: " + url
                    + " (expected: the whole address, such as ${env:HOOK_URL}; an export hides it)");
        }
        ChannelChange wanted = keeps && before != null ? keeping(given, before) : given;
        ChannelPreview preview = admin.alerts().previewChannel(name, wanted);
        List<FieldChange> secrets = preview.changedSecrets().stream()
                .map(field -> FieldChange.ofSecret(
                        field,
                        before != null,
                        field.equals("secret")
                                ? preview.status().hasSecret()
                                : preview.status().url() != null))
                .toList();
        return new Completed<>(preview.status().asChange(), wanted, secrets);
    }

    private static ChannelChange keeping(ChannelChange given, ChannelChange old) {
        return new ChannelChange(
                given.name(),
                or(given.kind(), old.kind()),
                given.url(),
                given.secret(),
                or(given.keyword(), old.keyword()),
                or(given.enabled(), old.enabled()),
                or(given.host(), old.host()),
                or(given.port(), old.port()),
                or(given.security(), old.security()),
                or(given.user(), old.user()),
                or(given.from(), old.from()),
                or(given.to(), old.to()));
    }

    @Override
    public void put(List<Completed<ChannelChange>> entries) {
        entries.forEach(entry -> admin.alerts()
                .putChannel(DefinitionDocument.requireName(entry.stored().name()), entry.stored()));
    }

    @Override
    public long delete(String name, long messagesMax) {
        var _ = admin.alerts().deleteChannel(name);
        return 0;
    }
}
