package io.ternmq.checker.rule;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Transfer;
import io.ternmq.checker.history.Type;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Adds Kafka's transactions to a {@link Script}, whose topic is their input. */
final class TransactionScript {
    static final int TIMEOUT_SECONDS = 10;
    private static final String OUTPUT = "outputs";

    private final Script script;
    private final Map<String, Long> offsets = new HashMap<>();
    private final Map<String, Long> balances = new HashMap<>();
    private int transaction;

    TransactionScript(Script script) {
        this.script = script;
        add(operation(Type.CREATE_TOPIC).key(Trait.TRANSACTIONAL.name()), Outcome.OK);
    }

    private Operation.Builder operation(Type type) {
        return Operation.of("processor", type).topic(OUTPUT);
    }

    /** Leaves a gap after each record. */
    private Operation.Builder record(Type type, String id) {
        offsets.putIfAbsent(id, 2L * offsets.size());
        return operation(type).id(id).at("shard/0", offsets.get(id));
    }

    private TransactionScript add(Operation.Builder operation, Outcome outcome) {
        script.add(operation, outcome);
        return this;
    }

    TransactionScript then(Consumer<Script> steps) {
        steps.accept(script);
        return this;
    }

    /** Begins a transaction, and sends these outputs of the input. */
    TransactionScript begin(String input, String... ids) {
        String key = Integer.toString(++transaction);
        add(operation(Type.BEGIN).key(key).value(TIMEOUT_SECONDS * Time.SECOND_MICROS), Outcome.OK);
        for (int i = 0; i < ids.length; i++) {
            add(
                    record(Type.TRANSACTIONAL_SEND, ids[i])
                            .key(key)
                            .fields(Map.of(Field.INPUT, input, Field.KEY, "output-" + i)),
                    Outcome.OK);
        }
        return this;
    }

    TransactionScript step(Type type, Outcome outcome) {
        return add(operation(type).key(Integer.toString(transaction)), outcome);
    }

    /** Gives each step an empty transaction. */
    TransactionScript cover(Type... steps) {
        Stream.of(steps).forEach(type -> begin("").step(type, Outcome.OK));
        return this;
    }

    TransactionScript move(String id, long offset) {
        offsets.put(id, offset);
        return this;
    }

    /** Emits the postings "ID-debit" and "ID-credit", whose balances are off by the errors. */
    TransactionScript transfer(String id, long debitError, long creditError) {
        Transfer transfer = Transfer.of(id);
        return post(id, "-debit", transfer.from(), debitError - transfer.amount())
                .post(id, "-credit", transfer.to(), creditError + transfer.amount());
    }

    private TransactionScript post(String transfer, String side, String account, long change) {
        return add(
                record(Type.POSTING, transfer + side)
                        .fields(Map.of(Field.INPUT, transfer, Field.KEY, account))
                        .value(Transfer.OPENING_BALANCE + balances.merge(account, change, Long::sum)),
                Outcome.UNKNOWN);
    }

    TransactionScript commitTransfers(int count) {
        for (int i = 0; i < count; i++) {
            transfer("t" + i, 0, 0).deliver("t" + i + "-debit", "t" + i + "-credit");
        }
        return this;
    }

    TransactionScript fault(String name) {
        return add(operation(Type.FAULT).key(name), Outcome.OK);
    }

    TransactionScript subscribe() {
        return add(operation(Type.SUBSCRIBE).group(Script.GROUP).key(Trait.FROM_EARLIEST.name()), Outcome.OK);
    }

    TransactionScript deliver(String... ids) {
        Stream.of(ids).forEach(id -> add(record(Type.DELIVER, id).group(Script.GROUP), Outcome.OK));
        return this;
    }

    /** The final read of the outputs. */
    TransactionScript read(String... ids) {
        return read(1, ids);
    }

    /** A read of the outputs while the senders are still running. */
    TransactionScript readEarly(String... ids) {
        return read(0, ids);
    }

    private TransactionScript read(int value, String... ids) {
        add(operation(Type.READ).key(OUTPUT).value(value), Outcome.OK);
        Stream.of(ids).forEach(id -> add(record(Type.STORED, id).key(OUTPUT), Outcome.OK));
        return this;
    }
}
