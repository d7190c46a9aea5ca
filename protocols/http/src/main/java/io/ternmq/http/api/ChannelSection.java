package io.ternmq.http.api;

import static io.ternmq.http.api.DefinitionSection.or;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertAdmin.ChannelChange;
import io.ternmq.admin.AlertAdmin.ChannelPreview;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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
    public String kind() {
        return "alert channel";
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
        return new Completed<>(preview.status().asChange(), wanted, preview.changedSecrets());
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

    static ChannelChange withSecrets(ChannelChange channel, @Nullable String url, @Nullable String secret) {
        return new ChannelChange(
                channel.name(),
                channel.kind(),
                url,
                secret,
                channel.keyword(),
                channel.enabled(),
                channel.host(),
                channel.port(),
                channel.security(),
                channel.user(),
                channel.from(),
                channel.to());
    }

    @Override
    public void put(List<Completed<ChannelChange>> entries) {
        entries.forEach(entry -> admin.alerts()
                .putChannel(DefinitionDocument.requireName(entry.stored().name()), entry.stored()));
    }

    @Override
    public void delete(String name) {
        var _ = admin.alerts().deleteChannel(name);
    }
}
