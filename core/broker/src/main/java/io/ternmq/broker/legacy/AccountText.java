package io.ternmq.broker.legacy;

import io.ternmq.admin.Grant;
import io.ternmq.admin.Right;
import io.ternmq.admin.Role;
import io.ternmq.broker.account.Account;
import io.ternmq.protocol.legacy.TextForm;
import io.ternmq.protocol.message.MessageProperties;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/** A user in the format of message properties. */
public final class AccountText implements TextForm<Account> {
    @Override
    public String format(Account value) {

        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("role", value.role().label());
        fields.put("enabled", Boolean.toString(value.enabled()));
        fields.put("created", Long.toString(value.createdMs()));
        if (value.passwordHash() != null) {
            fields.put("password", value.passwordHash());
        }
        if (value.sealedSecret() != null) {
            fields.put("secret", value.sealedSecret());
        }
        if (value.secretChanges() > 0) {
            fields.put("changes", Long.toString(value.secretChanges()));
        }
        if (value.previous() != null) {
            fields.put("previous", value.previous().sealed());
            fields.put("until", Long.toString(value.previous().untilMs()));
        }
        // Later kinds and rights go in separate fields, because older versions cannot parse them but ignore unknown
        // fields.
        for (Grant grant : value.grants()) {
            fields.merge(
                    isUnknownToLevel2(grant) ? "later" : grant.kind() == Grant.Kind.MQTT ? "mqtt" : "grants",
                    grant.toString(),
                    (all, one) -> all + " " + one);
        }
        return new String(MessageProperties.format(fields), StandardCharsets.UTF_8);
    }

    private static boolean isUnknownToLevel2(Grant grant) {
        return grant.kind() == Grant.Kind.TRANSACTION
                || grant.rights().contains(Right.CREATE)
                || grant.rights().contains(Right.VIEW);
    }

    @Override
    public Account parse(List<String> names, String text) {

        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        Map<String, String> fields = MessageProperties.parse(new UnsafeBuffer(bytes), 0, bytes.length);
        String grants = Stream.of("grants", "mqtt", "later")
                .map(fields::get)
                .filter(Objects::nonNull)
                .collect(Collectors.joining(" "));
        String previous = fields.get("previous");
        return new Account(
                names.get(0),
                Role.parse(Objects.requireNonNull(fields.get("role"))),
                Boolean.parseBoolean(fields.get("enabled")),
                fields.get("password"),
                fields.get("secret"),
                grants.isEmpty()
                        ? List.of()
                        : Arrays.stream(grants.split(" ", -1)).map(Grant::parse).toList(),
                Long.parseLong(fields.getOrDefault("created", "0")),
                Long.parseLong(fields.getOrDefault("changes", "0")),
                previous == null
                        ? null
                        : new Account.PreviousSecret(previous, Long.parseLong(fields.getOrDefault("until", "0"))));
    }
}
