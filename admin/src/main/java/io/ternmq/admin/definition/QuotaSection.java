package io.ternmq.admin.definition;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.Quota;
import io.ternmq.admin.definition.DefinitionDocument.QuotaEntry;
import java.util.List;
import java.util.Map;

/** The quotas of a {@link DefinitionPlan}. */
final class QuotaSection implements DefinitionSection<QuotaEntry> {
    private final AdminAreas admin;
    private final Map<String, QuotaEntry> current;

    QuotaSection(AdminAreas admin) {
        this.admin = admin;
        this.current = DefinitionDocument.byName(
                AdminException.ifSupported(() -> admin.accounts().quotas()).orElse(List.of()).stream()
                        .filter(view -> !view.own().equals(Quota.NONE))
                        .map(view -> QuotaEntry.of(view.user(), view.own()))
                        .toList(),
                QuotaEntry::user);
    }

    @Override
    public Kind kind() {
        return Kind.QUOTA;
    }

    @Override
    public Map<String, QuotaEntry> current() {
        return current;
    }

    @Override
    public Completed<QuotaEntry> complete(String user, QuotaEntry given, boolean keeps) {
        Quota quota = given.quota().orElse((keeps ? current.getOrDefault(user, given) : given).quota());
        quota.checkLimits();
        if (given.quota().equals(Quota.NONE)) {
            throw AdminException.invalid("quota " + user + ": no limit (expected: at least one)");
        }
        return Completed.of(QuotaEntry.of(user, quota));
    }

    /** Throws if the queue has no quotas. */
    @Override
    public void check(List<QuotaEntry> entries) {
        var _ = admin.accounts().quota(Quota.DEFAULT_USER);
    }

    @Override
    public void put(List<Completed<QuotaEntry>> entries) {
        entries.forEach(entry -> replace(
                DefinitionDocument.requireName(entry.stored().user()),
                entry.stored().quota()));
    }

    @Override
    public long delete(String user, long messagesMax) {
        replace(user, Quota.NONE);
        return 0;
    }

    private void replace(String user, Quota limits) {
        var _ = admin.accounts().changeQuota(user, limits, List.of(Quota.Kind.values()), false);
    }
}
