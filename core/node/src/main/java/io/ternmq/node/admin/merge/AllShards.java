package io.ternmq.node.admin.merge;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AlertAdmin;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.ClusterAdmin;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.KafkaTransactionAdmin;
import io.ternmq.admin.KeyValueAdmin;
import io.ternmq.admin.MemberAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.MqttAdmin;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.SettingAdmin;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TransactionAdmin;
import io.ternmq.node.admin.local.AuditReader;
import io.ternmq.node.admin.local.NodeProblems;
import java.util.function.LongSupplier;

/**
 * Presents several shards as a single server. Operations on cluster-wide state, such as users, go to the metadata
 * shard.
 *
 * @param portsApart the distance between the ports of consecutive shards
 */
public record AllShards(ShardCalls calls, NodeProblems problems, LongSupplier clockMs, int portsApart)
        implements AdminAreas {

    @Override
    public TopicAdmin topics() {
        return new AllTopics(calls);
    }

    @Override
    public GroupAdmin groups() {
        return new AllGroups(calls);
    }

    @Override
    public MemberAdmin members() {
        return new AllMembers(calls);
    }

    @Override
    public OffsetAdmin offsets() {
        return new AllOffsets(calls);
    }

    @Override
    public MessageAdmin messages() {
        return new AllMessages(calls);
    }

    @Override
    public DeadLetterAdmin deadLetters() {
        return new AllDeadLetters(calls, clockMs);
    }

    @Override
    public JobAdmin jobs() {
        return new AllJobs(calls);
    }

    @Override
    public TimerAdmin timers() {
        return new AllTimers(calls);
    }

    @Override
    public TransactionAdmin transactions() {
        return new AllTransactions(calls);
    }

    @Override
    public KafkaTransactionAdmin kafkaTransactions() {
        return calls.metadata().kafkaTransactions();
    }

    @Override
    public AccountAdmin accounts() {
        return calls.metadata().accounts();
    }

    @Override
    public KeyValueAdmin keyValues() {
        return calls.metadata().keyValues();
    }

    @Override
    public MqttAdmin mqtt() {
        return calls.metadata().mqtt();
    }

    @Override
    public ScheduleAdmin schedules() {
        return calls.metadata().schedules();
    }

    @Override
    public SettingAdmin settings() {
        return calls.metadata().settings();
    }

    @Override
    public AlertAdmin alerts() {
        return calls.metadata().alerts();
    }

    @Override
    public AuditAdmin audit() {
        return new AuditReader(messages());
    }

    @Override
    public DefinitionAdmin definitions() {
        return calls.metadata().definitions();
    }

    @Override
    public MonitorAdmin monitor() {
        return new AllMonitors(calls, problems, clockMs);
    }

    @Override
    public ClusterAdmin cluster() {
        return new AllNodes(calls, portsApart);
    }

    @Override
    public BackupAdmin backups() {
        return calls.metadata().backups();
    }
}
