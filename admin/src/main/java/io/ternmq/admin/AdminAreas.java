package io.ternmq.admin;

/**
 * The admin operations, grouped by subject. Every operation blocks until its result is known and a change is durable,
 * and throws {@link AdminException} if it is rejected. Arguments and results are plain values, and no operation is
 * overloaded, so that each can be sent to another process as an {@link AdminCall}.
 */
public interface AdminAreas {
    TopicAdmin topics();

    GroupAdmin groups();

    MemberAdmin members();

    OffsetAdmin offsets();

    MessageAdmin messages();

    DeadLetterAdmin deadLetters();

    JobAdmin jobs();

    TimerAdmin timers();

    TransactionAdmin transactions();

    KafkaTransactionAdmin kafkaTransactions();

    AccountAdmin accounts();

    KeyValueAdmin keyValues();

    SettingAdmin settings();

    MqttAdmin mqtt();

    ScheduleAdmin schedules();

    AlertAdmin alerts();

    AuditAdmin audit();

    DefinitionAdmin definitions();

    MonitorAdmin monitor();

    ClusterAdmin cluster();

    BackupAdmin backups();
}
