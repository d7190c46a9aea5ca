package io.ternmq.http.api;

import io.ternmq.admin.KafkaTransactionAdmin.KafkaTransaction;
import io.ternmq.admin.common.FirstItems;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import java.util.List;

/** REST resource for the open transactions of Kafka's producers. */
public final class KafkaTransactionResource {
    private static final String PATH = HttpCall.BASE + "/kafka-transactions";
    private static final Parameter<String> TOPIC = Parameter.filter("topic", "Only what holds back this topic.");

    /** Not a path segment, because an id can be any text, such as {@code ..}. */
    private static final Parameter<String> ID = Parameter.text("transactionalId", "The producer's transactional id.")
            .required();

    private static final Parameter<Long> NUMBER =
            Parameter.count("number", "The transaction's number, as listed.").required();

    private KafkaTransactionResource() {}

    public static List<Operation> operations() {
        return List.of(
                Operation.get(PATH, "Lists the open transactions of Kafka's producers, oldest first.")
                        .with(TOPIC, HttpCall.LIMIT)
                        .requires(RequiredRole.LOGIN)
                        .returnsFirst(
                                KafkaTransaction.class,
                                (call, admin) -> FirstItems.of(
                                        call.page().limit(),
                                        count -> admin.kafkaTransactions().list(call.get(TOPIC, ""), count))),
                Operation.post(PATH + "/abort", "Aborts a transaction, and fences its producer.")
                        .with(ID, NUMBER)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.NOTHING, KafkaTransactionResource::abort));
    }

    private static void abort(HttpCall call) {
        String id = call.require(ID);
        long number = call.require(NUMBER);
        call.respondNoContent(admin -> admin.kafkaTransactions().abort(id, number));
    }
}
