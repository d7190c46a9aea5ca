package io.ternmq.remoting.admin;

import io.ternmq.broker.account.AccountChange;
import io.ternmq.broker.account.Grant;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.manage.AccountView;
import io.ternmq.broker.manage.Accounts;
import io.ternmq.broker.manage.Topics;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.body.AccessListBody;
import io.ternmq.remoting.body.JsonArray;
import io.ternmq.remoting.body.UserRow;
import io.ternmq.remoting.connection.Exchange;
import java.util.List;
import java.util.Objects;

/** Handles RocketMQ's user and ACL requests. Passwords are accepted but never returned. */
public final class AccessRequests {
    private final BrokerAccess access;

    public AccessRequests(BrokerAccess access) {
        this.access = access;
    }

    public void createUser(Exchange exchange, RemotingFrame request) {
        putUser(exchange, request, Topics.Mode.CREATE);
    }

    public void updateUser(Exchange exchange, RemotingFrame request) {
        putUser(exchange, request, Topics.Mode.CHANGE);
    }

    private void putUser(Exchange exchange, RemotingFrame request, Topics.Mode mode) {
        String name = request.getRequired("username");
        AccountChange change = UserRow.parse(request.body()).change();
        access.change(exchange, desk -> {
            AccountView unused = desk.accounts().put(name, change, mode);
        });
    }

    public void deleteUser(Exchange exchange, RemotingFrame request) {
        String name = request.getRequired("username");
        access.change(exchange, desk -> {
            AccountView unused = desk.accounts().delete(name);
        });
    }

    public void showUser(Exchange exchange, RemotingFrame request) {
        String name = request.getRequired("username");
        access.show(exchange, desk -> UserRow.of(desk.accounts().get(name)));
    }

    /** Lists the users whose names contain the filter text. */
    public void showUsers(Exchange exchange, RemotingFrame request) {
        String text = text(request, "filter");
        access.show(
                exchange,
                desk -> new JsonArray(desk.accounts().list().stream()
                        .filter(user -> user.name().contains(text))
                        .map(UserRow::of)
                        .toList()));
    }

    /** Grants permissions to a user, replacing existing ones on the same topics or groups. */
    public void putList(Exchange exchange, RemotingFrame request) {
        String name = AccessListBody.user(request.getRequired("subject"));
        List<Grant> grants = AccessListBody.parse(request.body());
        if (grants.isEmpty()) {
            throw new RefusedException(Refusal.ILLEGAL, "policies: none (expected: one with an entry)");
        }
        access.change(exchange, desk -> {
            Accounts accounts = desk.accounts();
            for (Grant grant : grants) {
                AccountView unused = accounts.grant(name, grant);
            }
        });
    }

    /** Revokes a user's permissions on one resource, or all of them if no resource is given. */
    public void deleteList(Exchange exchange, RemotingFrame request) {
        String name = AccessListBody.user(request.getRequired("subject"));
        String resource = text(request, "resource");
        access.change(exchange, desk -> {
            AccountView unused;
            if (resource.isEmpty()) {
                AccountChange nothingGranted = new AccountChange(null, null, null, null, List.of());
                unused = desk.accounts().put(name, nothingGranted, Topics.Mode.CHANGE);
            } else {
                Grant.Subject subject = AccessListBody.subject(resource);
                unused = desk.accounts().revoke(name, subject.kind(), subject.pattern());
            }
        });
    }

    public void showList(Exchange exchange, RemotingFrame request) {
        String name = AccessListBody.user(request.getRequired("subject"));
        access.show(exchange, desk -> AccessListBody.of(desk.accounts().get(name)));
    }

    /** Lists the ACLs that match both the subject filter and the resource filter (substring match). */
    public void showLists(Exchange exchange, RemotingFrame request) {
        String subject = text(request, "subjectFilter");
        String resource = text(request, "resourceFilter");
        access.show(
                exchange,
                desk -> new JsonArray(desk.accounts().list().stream()
                        .filter(user -> ("User:" + user.name()).contains(subject))
                        .filter(user -> user.grants().stream()
                                .anyMatch(
                                        grant -> AccessListBody.resource(grant).contains(resource)))
                        .map(AccessListBody::of)
                        .toList()));
    }

    private static String text(RemotingFrame request, String field) {
        return Objects.requireNonNullElse(request.get(field), "");
    }
}
