package io.ternmq.broker.manage;

import io.ternmq.broker.account.Attempts;
import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.command.StateCommand;
import io.ternmq.broker.request.Client;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;

/**
 * The entry point to the admin operations of one caller, grouped by subject. Admin threads only: its methods block on
 * the shard and the disk.
 */
public final class Desk {
    private final Client client;
    private final Shared shared;
    private final ShardAccess shard;

    /**
     * State shared by all callers.
     *
     * @param operator resends messages
     * @param brokerName the name that clients see
     * @param marking held while dead letters are redriven
     */
    record Shared(ShardAccess shard, Operator operator, String brokerName, Jobs jobs, Backlog backlog, Lock marking) {}

    /** @param who the caller's principal at the time of the request; every operation is authorized against it */
    Desk(Client client, Principal who, Shared shared) {
        this.client = client;
        this.shared = shared;
        this.shard = shared.shard.of(who);
    }

    /** Returns the shard access after checking for the reader role. */
    private ShardAccess all() {
        shard.who().toLook();
        return shard;
    }

    /** Returns the shard access bound to the caller's permissions. */
    ShardAccess shard() {
        return shard;
    }

    private Operator operator() {
        return shared.operator.of(shard.who());
    }

    /** Returns the caller's principal, for admin operations that are implemented elsewhere. */
    public Principal who() {
        return shard.who();
    }

    /** Returns the operations on users. Throws unless this is the metadata shard. */
    public Accounts accounts() {
        shard.broker().firstShard().ifPresent(first -> {
            throw Refuse.illegal("users: not stored in this shard (expected: a request to " + first.brokerName() + " at "
                    + first.address() + ", which holds the users of all shards)");
        });
        return new Accounts(shard, this);
    }

    /**
     * Creates the secret with which shards authenticate each other, unless it exists. Called when the metadata shard
     * starts.
     */
    public void makeShardSecret() {
        shard.who().toAdminister();
        Authentication authentication = shard.broker().authentication();
        boolean unused = shard.<Boolean>ask(outcome -> new StateCommand<>(
                true,
                decision -> {
                    if (authentication.shardSecret() == null) {
                        decision.append(authentication.newShardSecret());
                    }
                    return true;
                },
                outcome));
    }

    /** Returns the failed logins since the previous call, for {@link FailedLogins}. */
    List<Attempts.Failure> failedLogins() {
        return shard.broker().authentication().attempts().report();
    }

    /** Appends an audit log entry, which is durable on return. */
    void note(String action, String subject, String who, Map<String, String> more) {
        audit().note(action, subject, AuditText.line(shard.shard().timeMs(), who, action, subject, more));
    }

    public Client client() {
        return client;
    }

    public Topics topics() {
        return new Topics(shard, shared.backlog);
    }

    public Groups groups() {
        return new Groups(shard, shared.backlog);
    }

    public Consumption consumption() {
        return new Consumption(all());
    }

    public Messages messages() {
        return new Messages(all());
    }

    public Clients clients() {
        return new Clients(all());
    }

    public Members members() {
        return new Members(all());
    }

    public Resets resets() {
        return new Resets(shard);
    }

    public Backlog backlog() {
        shard.who().toLook();
        return shared.backlog;
    }

    public Condition condition() {
        return new Condition(all());
    }

    public DeadLetters deadLetters() {
        return new DeadLetters(all(), operator(), shared.brokerName, shared.marking);
    }

    public TimedMessages timedMessages() {
        return new TimedMessages(all(), operator(), shared.brokerName);
    }

    public Undecided undecided() {
        return new Undecided(all());
    }

    /** Stops a job and returns its status. */
    public Jobs.Job stopJob(long id) {
        shard.who().toOperate();
        return shared.jobs.stop(id);
    }

    public Jobs jobs() {
        shard.who().toLook();
        return shared.jobs;
    }

    public Definitions definitions() {
        return new Definitions(topics(), groups());
    }

    public KeyValues keyValues() {
        return new KeyValues(all());
    }

    public InFlight inFlight() {
        return new InFlight(all(), resets());
    }

    public Traces traces() {
        return new Traces(all(), inFlight());
    }

    public Resending resending() {
        return new Resending(all(), operator());
    }

    public Audit audit() {
        return new Audit(shared.shard, shared.operator, shard);
    }
}
