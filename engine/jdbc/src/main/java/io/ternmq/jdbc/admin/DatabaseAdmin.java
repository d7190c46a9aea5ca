package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.Capability;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MemberAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TransactionAdmin;
import io.ternmq.admin.common.DefinitionRules;
import io.ternmq.admin.common.Jobs;
import io.ternmq.admin.common.SingleShardAdmin;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.engine.DaemonThreads;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.protocol.attribute.TopicRetention;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The admin interface of a queue in a database. The queue is presented as one shard. Calls are neither authorized nor
 * audited, because anyone with access to the database can change its tables anyway. Thread-safe.
 */
public final class DatabaseAdmin extends SingleShardAdmin {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseAdmin.class);
    private static final long JOB_THREAD_IDLE_S = 5;

    private final Map<Class<?>, Object> areas = new HashMap<>();
    private final Jobs jobs;

    /** @param timeout how long to wait for each statement */
    public DatabaseAdmin(AdminParts parts, Duration timeout) {
        super(JdbcTopics.BROKER);

        AdminContext context = AdminContext.of(parts, timeout);
        this.jobs = jobs(parts.clock(), parts.session().limits());
        Resender resender = new Resender(context);
        areas.put(TopicAdmin.class, new DatabaseTopicAdmin(context));
        areas.put(GroupAdmin.class, new DatabaseGroupAdmin(context));
        areas.put(MemberAdmin.class, new DatabaseMemberAdmin(context));
        areas.put(OffsetAdmin.class, new DatabaseOffsetAdmin(context));
        areas.put(MessageAdmin.class, new DatabaseMessageAdmin(context, resender));
        areas.put(DeadLetterAdmin.class, new DatabaseDeadLetterAdmin(context, resender, jobs));
        areas.put(JobAdmin.class, jobs);
        areas.put(TimerAdmin.class, new DatabaseTimerAdmin(context));
        areas.put(TransactionAdmin.class, new DatabaseTransactionAdmin(context));
        areas.put(ScheduleAdmin.class, parts.schedules());
        areas.put(
                DefinitionAdmin.class,
                new DefinitionRules(
                        new DatabaseDefinitions(context, this),
                        new DatabaseOwners(context, this),
                        parts.schedules()::list,
                        parts.schedules()::checkAll,
                        parts.schedules()::put));
        areas.put(MonitorAdmin.class, new DatabaseMonitorAdmin(context, this));
    }

    /**
     * Creates the job runner, whose thread exits when idle. Once the engine is closed, a job fails at its next step.
     */
    private static Jobs jobs(DatabaseClock clock, Limits limits) {
        ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(1, DaemonThreads.named("ternmq-jobs"));
        threads.setKeepAliveTime(JOB_THREAD_IDLE_S, TimeUnit.SECONDS);
        threads.allowCoreThreadTimeOut(true);
        return new Jobs(
                threads,
                clock::nowMs,
                () -> Jobs.clusterWideId(clock.nowMs()),
                () -> null,
                LOG::error,
                () -> limits.hit(LimitKind.ADMIN_JOBS, ""));
    }

    public void auditJobsTo(Jobs.AuditLog log) {
        jobs.auditTo(log);
    }

    /** Gives the audit log its own retention, which no caller of the admin interface may do. */
    public static void retainAudit(AdminParts parts, Duration timeout, TopicRetention retention) {
        new DatabaseTopicAdmin(AdminContext.of(parts, timeout)).retainAudit(retention);
    }

    @Override
    protected @Nullable Object invoke(AdminCall call) {
        Object area = areas.get(call.operation().area().getReturnType());
        if (area != null) {
            return Rejections.<@Nullable Object>translating(() -> call.applyToArea(area));
        }
        if (call.operation().area().getReturnType() == BackupAdmin.class) {
            throw AdminException.unsupported("backup: the queue is in a database, so the database's own backup applies"
                    + " (pg_dump, mysqldump or its point-in-time recovery); the tables hold the whole queue");
        }
        return switch (call.operation().name()) {
            case "cluster.nodes" -> List.of();
            case "cluster.offersWrites" -> true;
            default -> throw Rejections.unsupported(call.operation().area().getName());
        };
    }

    @Override
    public Set<Capability> capabilities() {
        Set<Capability> capabilities = EnumSet.of(
                Capability.IN_FLIGHT,
                Capability.TRACES,
                Capability.JOBS,
                Capability.TIMERS,
                Capability.TRANSACTIONS,
                Capability.DEFINITIONS,
                Capability.METRICS,
                Capability.SCHEDULES);
        return capabilities;
    }
}
