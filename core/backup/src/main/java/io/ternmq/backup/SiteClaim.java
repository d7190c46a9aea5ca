package io.ternmq.backup;

import io.ternmq.admin.BackupAdmin.Site;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A backup's claim to a store's lock. It outranks the backups of a replaced site. A server's own backup also outranks
 * its earlier ones: only the leader of the metadata shard runs them, one at a time, so their process was killed or no
 * longer leads.
 *
 * @param site null if the server has never had a continuous backup or a standby
 * @param ownHistory the history's name if the server runs the backup itself; null if a client does
 */
record SiteClaim(
        BackupStore store, @Nullable Site site, @Nullable String ownHistory) implements BackupStore.Claim {
    private static final String NO_SITE = "none";
    private static final Pattern SITE = Pattern.compile("([0-9a-f]{32})\\..+");

    @Override
    public String holder() {
        return (site == null ? NO_SITE : site.id()) + "." + (ownHistory == null ? "client" : ownHistory);
    }

    @Override
    public boolean outranks(String holder) throws IOException {
        // A server gets its site id after its first start, so the earlier backup may have had none.
        if (ownHistory != null && (holder.equals(holder()) || holder.equals(NO_SITE + "." + ownHistory))) {
            return true;
        }
        Matcher other = SITE.matcher(holder);
        return site != null
                && other.matches()
                && (other.group(1).equals(site.predecessor()) || isFenced(other.group(1)))
                && !isFenced(site.id());
    }

    private boolean isFenced(String id) throws IOException {
        return Fence.read(store, id) != null;
    }
}
