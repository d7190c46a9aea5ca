package io.ternmq.kafka.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Grant;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.AdminEntry;
import io.ternmq.protocol.attribute.ShareGroupAttributes;
import io.ternmq.protocol.naming.Names;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings of share groups. Altering them creates the group. */
final class GroupConfigs implements ConfigResource {
    private static final byte TYPE = 32;
    private static final String DELIVERY_LIMIT = "share.delivery.count.limit";
    private static final int DELIVERY_LIMIT_DEFAULT = 17;
    private static final Map<String, String> DEFAULTS = new TreeMap<>(Map.of(
            ShareGroupAttributes.ISOLATION,
            ShareGroupAttributes.ISOLATION_DEFAULT,
            ShareGroupAttributes.START,
            ShareGroupAttributes.START_DEFAULT,
            ShareGroupAttributes.LEASE_MS,
            Integer.toString(ShareGroupAttributes.LEASE_MS_DEFAULT),
            DELIVERY_LIMIT,
            Integer.toString(DELIVERY_LIMIT_DEFAULT)));

    private final AdminEntry entry;

    GroupConfigs(AdminEntry entry) {
        this.entry = entry;
    }

    @Override
    public byte type() {
        return TYPE;
    }

    /** As in Kafka, a group is listed once any of its settings has been set. */
    @Override
    public Stream<String> names(AdminCaller caller, KafkaConnection client) {
        return entry.as(AdminCaller.OWNER).groups().allSettings().stream()
                .filter(group ->
                        !Names.isSystemGroup(group.name()) && !values(group).isEmpty())
                .map(GroupAdmin.Settings::name)
                .filter(group -> caller.principal().mayDescribeConfigs(Grant.Kind.GROUP, group))
                .map(NameEscaping::unescapeGroup);
    }

    @Override
    public List<Entry> describe(ServerAdmin admin, AdminCaller caller, String name) {
        String group = NameEscaping.escapeGroup(name);
        require(caller.principal().mayDescribeConfigs(Grant.Kind.GROUP, group), name);
        Map<String, String> values = values(admin, group);
        return DEFAULTS.entrySet().stream()
                .map(setting -> new Entry(
                        setting.getKey(),
                        values.getOrDefault(setting.getKey(), setting.getValue()),
                        values.containsKey(setting.getKey()) ? Source.GROUP : Source.DEFAULT,
                        false))
                .toList();
    }

    @Override
    public List<String> alter(
            ServerAdmin admin,
            AdminCaller caller,
            String name,
            UnaryOperator<Map<String, String>> edit,
            boolean validateOnly) {
        String group = NameEscaping.escapeGroup(name);
        require(caller.principal().mayManageGroup(group), name);
        AdminRejection.check(KafkaError.INVALID_REQUEST, () -> Names.checkGroup(group));
        Map<String, String> values = edit.apply(values(admin, group));
        values.forEach(GroupConfigs::check);
        if (!validateOnly) {
            Map<String, String> attributes = ShareGroupAttributes.ALL.stream()
                    .collect(Collectors.toMap(key -> key, key -> values.getOrDefault(key, "")));
            int limit = Integer.parseInt(values.getOrDefault(DELIVERY_LIMIT, Integer.toString(DELIVERY_LIMIT_DEFAULT)));
            var _ = admin.groups().put(group, new GroupAdmin.Change(null, null, null, limit - 1, null, attributes));
        }
        return List.of();
    }

    private static void require(boolean hasRight, String name) {
        if (!hasRight) {
            throw new AdminRejection(KafkaError.GROUP_AUTHORIZATION_FAILED, "no right on the group '" + name + "'");
        }
    }

    private static void check(String name, String value) {
        if (!DEFAULTS.containsKey(name)) {
            throw AdminRejection.invalidConfig("setting", name, "one of " + DEFAULTS.keySet());
        }
        if (name.equals(DELIVERY_LIMIT) && !value.matches("[1-9][0-9]{0,8}")) {
            throw AdminRejection.invalidConfig(name, value, "1..999999999");
        }
        String problem = ShareGroupAttributes.ALL.contains(name) ? ShareGroupAttributes.problem(name, value) : null;
        if (problem != null) {
            throw new AdminRejection(KafkaError.INVALID_CONFIG, problem);
        }
    }

    /** Returns the values that were set; none if the group does not exist. */
    private static Map<String, String> values(ServerAdmin admin, String group) {
        try {
            return values(admin.groups().settings(group));
        } catch (AdminException rejection) {
            if (rejection.kind() == AdminException.Kind.NOT_FOUND) {
                return Map.of();
            }
            throw rejection;
        }
    }

    private static Map<String, String> values(GroupAdmin.Settings settings) {
        Map<String, String> values = new HashMap<>(settings.attributes());
        values.keySet().retainAll(ShareGroupAttributes.ALL);
        if (settings.retriesMax() != DELIVERY_LIMIT_DEFAULT - 1) {
            values.put(DELIVERY_LIMIT, Long.toString(settings.retriesMax() + 1L));
        }
        return values;
    }
}
