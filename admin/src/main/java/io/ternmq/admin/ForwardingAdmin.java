package io.ternmq.admin;

import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Turns every operation into an {@link AdminCall}. The base of decorators and of remote implementations. */
public abstract class ForwardingAdmin implements AdminAreas {
    /** Returns the operation's result; null if it has none. */
    protected abstract @Nullable Object invoke(AdminCall call);

    private <T> T area(String name, Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> method.getDeclaringClass() == Object.class
                        ? method.invoke(this, arguments)
                        : invoke(new AdminCall(
                                AdminOperation.named(name + "." + WireNames.of(method)),
                                arguments == null ? List.of() : Arrays.asList(arguments)))));
    }

    @Override
    public final TopicAdmin topics() {
        return area("topics", TopicAdmin.class);
    }

    @Override
    public final GroupAdmin groups() {
        return area("groups", GroupAdmin.class);
    }

    @Override
    public final MemberAdmin members() {
        return area("members", MemberAdmin.class);
    }

    @Override
    public final OffsetAdmin offsets() {
        return area("offsets", OffsetAdmin.class);
    }

    @Override
    public final MessageAdmin messages() {
        return area("messages", MessageAdmin.class);
    }

    @Override
    public final DeadLetterAdmin deadLetters() {
        return area("deadLetters", DeadLetterAdmin.class);
    }

    @Override
    public final JobAdmin jobs() {
        return area("jobs", JobAdmin.class);
    }

    @Override
    public final TimerAdmin timers() {
        return area("timers", TimerAdmin.class);
    }

    @Override
    public final TransactionAdmin transactions() {
        return area("transactions", TransactionAdmin.class);
    }

    @Override
    public final KafkaTransactionAdmin kafkaTransactions() {
        return area("kafkaTransactions", KafkaTransactionAdmin.class);
    }

    @Override
    public final AccountAdmin accounts() {
        return area("accounts", AccountAdmin.class);
    }

    @Override
    public final KeyValueAdmin keyValues() {
        return area("keyValues", KeyValueAdmin.class);
    }

    @Override
    public final MqttAdmin mqtt() {
        return area("mqtt", MqttAdmin.class);
    }

    @Override
    public final ScheduleAdmin schedules() {
        return area("schedules", ScheduleAdmin.class);
    }

    @Override
    public final SettingAdmin settings() {
        return area("settings", SettingAdmin.class);
    }

    @Override
    public final AlertAdmin alerts() {
        return area("alerts", AlertAdmin.class);
    }

    @Override
    public final AuditAdmin audit() {
        return area("audit", AuditAdmin.class);
    }

    @Override
    public final DefinitionAdmin definitions() {
        return area("definitions", DefinitionAdmin.class);
    }

    @Override
    public final MonitorAdmin monitor() {
        return area("monitor", MonitorAdmin.class);
    }

    @Override
    public final ClusterAdmin cluster() {
        return area("cluster", ClusterAdmin.class);
    }

    @Override
    public final BackupAdmin backups() {
        return area("backups", BackupAdmin.class);
    }
}
