package io.ternmq.jdbc.consume;

import io.ternmq.engine.GroupMember.LeaseRequest;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.protocol.receive.Ordering;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Where one local member receives the messages of one topic. */
interface MemberReceives {

    /** @param wanted the member's filter */
    CompletableFuture<List<LeasedMessage>> receive(
            LeaseRequest request, Predicate<MessageRow> wanted, Ordering ordering);

    void close();
}
