package io.ternmq.node.admin.local;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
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
import io.ternmq.admin.common.DefinitionRules;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.node.LocalShard;
import io.ternmq.node.PerShard;
import io.ternmq.node.admin.history.History;
import io.ternmq.schedule.ScheduleService;

/**
 * The operations of one local shard for one principal, whose role was checked already. Admin threads only.
 *
 * @param process distinguishes this node's process in metrics
 */
public record LocalAdmin(
        LocalShard shard,
        AdminService service,
        AdminSettings config,
        AdminServices services,
        PerShard<History> history,
        NodeProblems problems,
        String process)
        implements AdminAreas {

    @Override
    public TopicAdmin topics() {
        return service.topics();
    }

    @Override
    public GroupAdmin groups() {
        return service.groups();
    }

    @Override
    public MemberAdmin members() {
        return service.members();
    }

    @Override
    public OffsetAdmin offsets() {
        return service.offsets();
    }

    @Override
    public MessageAdmin messages() {
        return service.messageAdmin();
    }

    @Override
    public DeadLetterAdmin deadLetters() {
        return service.deadLetters();
    }

    @Override
    public JobAdmin jobs() {
        return service.jobs();
    }

    @Override
    public TimerAdmin timers() {
        return service.timers();
    }

    @Override
    public TransactionAdmin transactions() {
        return service.transactions();
    }

    @Override
    public KafkaTransactionAdmin kafkaTransactions() {
        var transactions = services.kafkaTransactions();
        if (transactions == null) {
            throw AdminException.unsupported("Kafka's transactions: not served here; use a server");
        }
        requireMetadataShard("Kafka's transactions");
        return transactions.apply(shard, service.principal());
    }

    @Override
    public AccountAdmin accounts() {
        return service.accounts();
    }

    @Override
    public KeyValueAdmin keyValues() {
        return service.keyValues();
    }

    @Override
    public MqttAdmin mqtt() {
        ShardMqtt mqtt = services.mqtt();
        if (mqtt == null || shard.number() != 0) {
            throw AdminException.unsupported(
                    "MQTT: not served here; send the request to the first shard of a server with mqtt.enabled");
        }
        return mqtt.admin();
    }

    @Override
    public ScheduleAdmin schedules() {
        return new PaidSchedules(scheduleService(), service.payer());
    }

    private ScheduleService scheduleService() {
        requireMetadataShard("schedules");
        return services.schedules().apply(shard);
    }

    @Override
    public SettingAdmin settings() {
        requireMetadataShard("settings");
        return services.settings().storedIn(service.settingStore());
    }

    @Override
    public AlertAdmin alerts() {
        requireMetadataShard("alerts");
        return services.alerts().apply(shard);
    }

    @Override
    public AuditAdmin audit() {
        return new AuditReader(service.messages());
    }

    @Override
    public DefinitionAdmin definitions() {
        ScheduleService schedules = scheduleService();
        DefinitionAdmin queue = new DefinitionRules(
                service.definitions(),
                service.definitionOwners(),
                schedules::list,
                schedules::checkAll,
                schedules()::put);
        // An embedded queue has alerts only with a console.
        return AdminException.ifSupported(() -> services.alerts().apply(shard))
                .<DefinitionAdmin>map(alerts -> new DefinitionsWithAlerts(queue, alerts))
                .orElse(queue);
    }

    @Override
    public MonitorAdmin monitor() {
        return new ShardMonitor(this);
    }

    @Override
    public ClusterAdmin cluster() {
        return new ShardCluster(shard);
    }

    @Override
    public BackupAdmin backups() {
        return services.backups().apply(shard);
    }

    LocalAdmin withService(AdminService other) {
        return new LocalAdmin(shard, other, config, services, history, problems, process);
    }

    private void requireMetadataShard(String subject) {
        if (shard.number() != 0) {
            throw AdminException.invalid(subject + ": not stored in this shard; send the request to "
                    + shard.node().router().metadata().brokerName());
        }
    }
}
