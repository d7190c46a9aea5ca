package io.ternmq.remoting.admin;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.AccountView;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.remoting.body.AclBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.body.UserRow;
import io.ternmq.remoting.connection.Exchange;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Handles RocketMQ's user and ACL requests. Passwords are accepted but never returned. With several shards, a request
 * whose effect is already there succeeds, because {@code mqadmin -c} repeats it for each shard.
 */
public final class AclRequests {
    private final AdminExchanges admin;

    public AclRequests(AdminExchanges admin) {
        this.admin = admin;
    }

    public void createUser(Exchange exchange, RemotingFrame request) {
        putUser(exchange, request, AccountAdmin.Mode.CREATE);
    }

    public void updateUser(Exchange exchange, RemotingFrame request) {
        putUser(exchange, request, AccountAdmin.Mode.CHANGE);
    }

    private void putUser(Exchange exchange, RemotingFrame request, AccountAdmin.Mode mode) {
        String name = request.getRequired("username");
        AccountChange change = UserRow.parse(request.body()).change();
        admin.updateServer(exchange, server -> {
            try {
                var _ = server.accounts().put(name, change, mode);
            } catch (AdminException rejection) {
                boolean mayBeRepeated = mode == AccountAdmin.Mode.CREATE
                        && rejection.kind() == AdminException.Kind.INVALID
                        && admin.port().hasSeveralShards();
                if (!mayBeRepeated || !isCreated(server.accounts(), name, change)) {
                    throw rejection;
                }
            }
        });
    }

    private boolean isCreated(AccountAdmin accounts, String name, AccountChange change) {
        AccountView user = AdminExchanges.find(() -> accounts.get(name));
        return user != null
                && user.role() == Objects.requireNonNullElse(change.role(), Role.APPLICATION)
                && user.enabled() == Objects.requireNonNullElse(change.enabled(), true)
                && admin.port().hasSecret(name, change.secret());
    }

    private void delete(Exchange exchange, Function<AccountAdmin, AccountView> deletion) {
        admin.updateServer(exchange, server -> {
            Supplier<AccountView> call = () -> deletion.apply(server.accounts());
            var _ = admin.port().hasSeveralShards() ? AdminExchanges.find(call) : call.get();
        });
    }

    public void deleteUser(Exchange exchange, RemotingFrame request) {
        String name = request.getRequired("username");
        delete(exchange, accounts -> accounts.delete(name));
    }

    public void getUser(Exchange exchange, RemotingFrame request) {
        String name = request.getRequired("username");
        admin.queryServer(exchange, server -> UserRow.of(server.accounts().get(name)));
    }

    public void listUsers(Exchange exchange, RemotingFrame request) {
        String text = text(request, "filter");
        admin.queryServer(
                exchange,
                server -> JsonObjectBody.array(server.accounts().list().stream()
                        .filter(user -> user.name().contains(text))
                        .map(UserRow::of)
                        .toList()));
    }

    /** Grants permissions to a user, replacing existing ones on the same topics or groups. */
    public void putAcl(Exchange exchange, RemotingFrame request) {
        String name = AclBody.user(request.getRequired("subject"));
        List<Grant> grants = AclBody.parse(request.body());
        if (grants.isEmpty()) {
            throw new RejectedException(ErrorCode.ILLEGAL, "policies: none (expected: one with an entry)");
        }
        admin.updateServer(exchange, server -> {
            var _ = server.accounts().grantAll(name, grants);
        });
    }

    /** Revokes a user's permissions on one resource, or all of them if no resource is given. */
    public void deleteAcl(Exchange exchange, RemotingFrame request) {
        String name = AclBody.user(request.getRequired("subject"));
        String resource = text(request, "resource");
        AccountChange nothingGranted = new AccountChange(null, null, null, null, List.of());
        delete(
                exchange,
                accounts -> resource.isEmpty()
                        ? accounts.put(name, nothingGranted, AccountAdmin.Mode.CHANGE)
                        : accounts.revoke(name, AclBody.subject(resource)));
    }

    public void getAcl(Exchange exchange, RemotingFrame request) {
        String name = AclBody.user(request.getRequired("subject"));
        admin.queryServer(exchange, server -> AclBody.of(server.accounts().get(name)));
    }

    /** Lists the ACLs that match both the subject filter and the resource filter (substring match). */
    public void listAcls(Exchange exchange, RemotingFrame request) {
        String subject = text(request, "subjectFilter");
        String resource = text(request, "resourceFilter");
        admin.queryServer(
                exchange,
                server -> JsonObjectBody.array(server.accounts().list().stream()
                        .filter(user -> ("User:" + user.name()).contains(subject))
                        .filter(user -> user.grants().stream()
                                .anyMatch(grant -> AclBody.resource(grant).contains(resource)))
                        .map(AclBody::of)
                        .toList()));
    }

    private static String text(RemotingFrame request, String field) {
        return Objects.requireNonNullElse(request.get(field), "");
    }
}
