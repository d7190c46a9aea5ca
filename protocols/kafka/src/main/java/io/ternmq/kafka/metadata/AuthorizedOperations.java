package io.ternmq.kafka.metadata;

import static io.ternmq.admin.AclOperation.ALTER;
import static io.ternmq.admin.AclOperation.ALTER_CONFIGS;
import static io.ternmq.admin.AclOperation.CREATE;
import static io.ternmq.admin.AclOperation.DELETE;
import static io.ternmq.admin.AclOperation.DESCRIBE;
import static io.ternmq.admin.AclOperation.DESCRIBE_CONFIGS;
import static io.ternmq.admin.AclOperation.IDEMPOTENT_WRITE;
import static io.ternmq.admin.AclOperation.READ;
import static io.ternmq.admin.AclOperation.WRITE;

import io.ternmq.admin.AclOperation;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.kafka.api.MetadataApi;
import io.ternmq.protocol.access.Principal;
import java.util.stream.Stream;

/** What a client may do with a resource, as a bit for each operation. Names are in their stored form. */
public final class AuthorizedOperations {
    private AuthorizedOperations() {}

    static int ofTopic(Principal user, String topic) {
        return bits(user.mayViewTopic(topic), DESCRIBE)
                | bits(user.mayDescribeConfigs(Grant.Kind.TOPIC, topic), DESCRIBE_CONFIGS)
                | bits(user.mayReceiveWithoutGroup(topic), READ)
                | bits(user.maySend(topic), WRITE)
                | bits(user.mayCreateTopic(topic), CREATE)
                | bits(user.mayDeleteTopic(topic), DELETE)
                | bits(user.mayManageTopic(topic), ALTER, ALTER_CONFIGS);
    }

    public static int ofGroup(Principal user, String group) {
        return bits(user.mayViewGroup(group), DESCRIBE)
                | bits(user.mayDescribeConfigs(Grant.Kind.GROUP, group), DESCRIBE_CONFIGS)
                | bits(user.mayReceive(group), READ)
                | bits(user.mayDeleteGroup(group), DELETE)
                | bits(user.mayManageGroup(group), ALTER_CONFIGS);
    }

    public static int ofCluster(Principal user, boolean isWanted) {
        if (!isWanted) {
            return MetadataApi.OPERATIONS_OMITTED;
        }
        return bits(user.maySendAnywhere(), IDEMPOTENT_WRITE)
                | bits(user.mayDescribeCluster(), DESCRIBE)
                | bits(user.mayRead(), DESCRIBE, DESCRIBE_CONFIGS)
                | bits(user.mayUseAll(), CREATE, ALTER_CONFIGS)
                | bits(user.role().includes(Role.ADMIN), ALTER);
    }

    private static int bits(boolean areAllowed, AclOperation... operations) {
        return areAllowed
                ? Stream.of(operations)
                        .mapToInt(operation -> 1 << operation.code())
                        .sum()
                : 0;
    }
}
