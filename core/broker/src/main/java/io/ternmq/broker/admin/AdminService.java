package io.ternmq.broker.admin;

import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageKeyQuery;
import io.ternmq.admin.common.Jobs;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.message.RecordSink;
import java.util.Map;
import java.util.concurrent.locks.Lock;

/**
 * The entry point to the admin operations of one caller, grouped by subject. Admin threads only: its methods block on
 * the shard and the disk.
 */
public final class AdminService {

    private final Shared shared;
    private final ShardAccess shard;

    /**
     * State shared by all callers.
     *
     *
     * @param redriveLock held while dead letters are redriven
     */
    record Shared(
            ShardAccess shard,
            ConsumerRules rules,
            Jobs jobs,
            Backlog backlog,
            Lock redriveLock,
            DelayLevelCounts delayLevels) {}

    /** @param principal the caller's principal at the time of the request; every operation is authorized against it */
    AdminService(Principal principal, Owner owner, Shared shared) {
        this(shared, shared.shard.of(principal, principal.identity(), owner));
    }

    private AdminService(Shared shared, ShardAccess shard) {
        this.shared = shared;
        this.shard = shard;
    }

    /** Returns a service with the same rights, whose messages and schedules count for the user with this identity. */
    public AdminService paidBy(String identity) {
        return new AdminService(shared, shared.shard.of(shard.principal(), identity, shard.owner()));
    }

    /** Returns the identity of the user who pays for what the call stores; empty for nobody. */
    public String payer() {
        return shard.payer();
    }

    /** Checks that the caller has the reader role, and returns the {@code ShardAccess}. */
    private ShardAccess readAccess() {
        shard.principal().requireRead();
        return shard;
    }

    ShardAccess shard() {
        return shard;
    }

    public Principal principal() {
        return shard.principal();
    }

    /** Returns the operations on users. Throws unless this is the metadata shard. */
    public Accounts accounts() {
        shard.broker().metadataShard().ifPresent(first -> {
            throw AdminErrors.illegal("users: not stored in this shard; send the request to " + first.brokerName()
                    + " at " + first.address() + ", which holds the users of all shards");
        });
        // Accounts authorizes each operation, and lets any user sign out.
        return new Accounts(new LoggedSettings(shared.shard), shard.broker().authentication(), shard.principal());
    }

    /** Appends an audit log entry, which is durable on return. */
    public void appendAudit(String action, String subject, String principal, Map<String, String> details) {
        new Audit(shared.shard)
                .append(action, subject, AuditText.line(shard.timeMs(), principal, action, subject, details));
    }

    /** Checks that the caller may see the metrics, and returns a service that can collect them. */
    public AdminService forMonitoring() {
        shard.principal().requireMonitor();
        return new AdminService(Principal.OWNER, Owner.SERVER, shared);
    }

    public Topics topics() {
        return new Topics(shard, shared.backlog, members(), shared.delayLevels);
    }

    public Groups groups() {
        return new Groups(shard, shared.backlog, members());
    }

    /** Returns the metadata shard's unfinished deletions. Requires the admin role. */
    public Tombstones tombstones() {
        shard.principal().requireAdmin();
        return new Tombstones(shard);
    }

    public Consumption consumption() {
        return new Consumption(readAccess());
    }

    /** See {@link Messages#find}. Needs the right to browse the topic. */
    public void findRecords(MessageKeyQuery query, RecordSink sink) {
        shard.principal().requireBrowse(query.topic());
        new Messages(shard).find(query, sink);
    }

    /** See {@link Messages#read}. The sink gets no record that the caller may not read. */
    public boolean readRecord(long position, RecordSink sink) {
        shard.principal().requireList();
        return new Messages(shard).read(position, sink);
    }

    public Messages messages() {
        return new Messages(readAccess());
    }

    /** Returns the operations that check the caller's permissions on each topic. */
    public MessageAdmin messageAdmin() {
        return new Messages(shard);
    }

    public Members members() {
        return new Members(shard, shared.rules);
    }

    public OffsetResets offsets() {
        return new OffsetResets(shard);
    }

    public Backlog backlog() {
        shard.principal().requireRead();
        return shared.backlog;
    }

    public ServerStats serverStats() {
        return new ServerStats(readAccess());
    }

    public DeadLetters deadLetters() {
        return new DeadLetters(shard, shared.jobs, shared.redriveLock);
    }

    public TimedMessages timers() {
        return new TimedMessages(readAccess(), shared.delayLevels);
    }

    public PendingTransactionAdmin transactions() {
        return new PendingTransactionAdmin(readAccess());
    }

    public Jobs jobs() {
        shard.principal().requireRead();
        return shared.jobs;
    }

    public ShardDefinitions definitions() {
        return new ShardDefinitions(shard, topics(), groups());
    }

    public DefinitionOwners definitionOwners() {
        return new DefinitionOwners(shard);
    }

    /** Returns all key-value records of this shard, internal ones included. The caller checks the role. */
    public SettingStore settingStore() {
        return new LoggedSettings(shard);
    }

    public KeyValues keyValues() {
        return new KeyValues(readAccess());
    }
}
