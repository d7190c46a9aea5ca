package io.ternmq.kafka.access;

import static java.util.Objects.requireNonNullElse;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.ScramCredential;
import io.ternmq.kafka.admin.AdminRejection;
import io.ternmq.kafka.admin.PartRunner;
import io.ternmq.kafka.api.AlterUserScramCredentialsApi;
import io.ternmq.kafka.api.AlterUserScramCredentialsApi.Deletion;
import io.ternmq.kafka.api.AlterUserScramCredentialsApi.Upsertion;
import io.ternmq.kafka.api.DescribeUserScramCredentialsApi;
import io.ternmq.kafka.api.DescribeUserScramCredentialsApi.CredentialInfo;
import io.ternmq.kafka.api.DescribeUserScramCredentialsApi.Result;
import io.ternmq.kafka.api.DescribeUserScramCredentialsApi.UserName;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaExchange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists and changes the SCRAM credentials of users. Thread-safe. */
final class ScramCredentialHandlers {
    private static final byte SHA_256 = 1;
    private static final byte SHA_512 = 2;

    private final AccountRunner runner;

    ScramCredentialHandlers(AccountRunner runner) {
        this.runner = runner;
    }

    void describe(
            DescribeUserScramCredentialsApi.Request request,
            KafkaExchange<DescribeUserScramCredentialsApi.Response> exchange) {
        List<UserName> users = requireNonNullElse(request.users(), List.of());
        PartRunner.checkCount(users);
        runner.read(
                exchange,
                accounts -> described(accounts, users),
                found -> exchange.respond(new DescribeUserScramCredentialsApi.Response(
                        0, found.error(), found.message(), requireNonNullElse(found.value(), List.of()))));
    }

    /** @param users empty for all that have credentials */
    private static List<Result> described(AccountAdmin accounts, List<UserName> users) {
        Map<String, Result> all = new LinkedHashMap<>();
        for (AccountAdmin.ScramView view : accounts.scramCredentials()) {
            all.computeIfAbsent(view.user(), user -> new Result(user, KafkaError.NONE, null, new ArrayList<>()))
                    .credentialInfos()
                    .add(new CredentialInfo(view.hashBits() == 256 ? SHA_256 : SHA_512, view.iterations()));
        }
        Map<String, Result> named = new LinkedHashMap<>();
        for (UserName user : users) {
            String name = user.name();
            var missing = new Result(name, KafkaError.RESOURCE_NOT_FOUND, "the user has no credential", List.of());
            if (named.put(name, all.getOrDefault(name, missing)) != null) {
                named.put(name, new Result(name, KafkaError.DUPLICATE_RESOURCE, "the user is named twice", List.of()));
            }
        }
        return List.copyOf((users.isEmpty() ? all : named).values());
    }

    void alter(
            AlterUserScramCredentialsApi.Request request,
            KafkaExchange<AlterUserScramCredentialsApi.Response> exchange) {
        var deletions = request.deletions().stream().collect(Collectors.groupingBy(Deletion::name));
        var upsertions = request.upsertions().stream().collect(Collectors.groupingBy(Upsertion::name));
        runner.run(
                exchange,
                Stream.concat(deletions.keySet().stream(), upsertions.keySet().stream())
                        .toList(),
                KafkaError.UNACCEPTABLE_CREDENTIAL,
                (accounts, user) -> {
                    alterUser(
                            accounts,
                            user,
                            upsertions.getOrDefault(user, List.of()),
                            deletions.getOrDefault(user, List.of()));
                    return user;
                },
                outcomes -> {
                    List<AlterUserScramCredentialsApi.Result> results = new ArrayList<>();
                    outcomes.forEach((user, outcome) -> results.add(
                            new AlterUserScramCredentialsApi.Result(user, outcome.error(), outcome.message())));
                    exchange.respond(new AlterUserScramCredentialsApi.Response(0, results));
                });
    }

    private static void alterUser(
            AccountAdmin accounts, String user, List<Upsertion> upsertions, List<Deletion> deletions) {
        List<Integer> removed =
                deletions.stream().map(each -> hashBits(each.mechanism())).toList();
        List<ScramCredential> added = upsertions.stream()
                .map(each -> new ScramCredential(
                        hashBits(each.mechanism()), each.iterations(), each.salt(), each.saltedPassword()))
                .toList();
        Set<Integer> distinct = new HashSet<>(removed);
        added.forEach(credential -> distinct.add(credential.hashBits()));
        if (distinct.size() < removed.size() + added.size()) {
            throw new AdminRejection(
                    KafkaError.DUPLICATE_RESOURCE, "user: " + user + " (expected: one change for each mechanism)");
        }
        accounts.alterScramCredentials(user, added, removed);
    }

    private static int hashBits(byte mechanism) {
        return switch (mechanism) {
            case SHA_256 -> 256;
            case SHA_512 -> 512;
            default ->
                throw new AdminRejection(
                        KafkaError.UNSUPPORTED_SASL_MECHANISM,
                        "mechanism: " + mechanism + " (expected: 1 for SCRAM-SHA-256, or 2 for SCRAM-SHA-512)");
        };
    }
}
