package io.ternmq.spring;

import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.ReactiveTransactionManager;

/**
 * Sends messages as part of the calling thread's Spring transaction; see {@link TransactionMode}. When {@code send}
 * returns and the transaction commits, the message is delivered; otherwise the caller gets an exception. Outside a
 * transaction, messages are sent at once. In its after-commit, after-rollback and after-completion callbacks, they are
 * stored in the outbox if the queue has one, and otherwise sent at once too.
 *
 * <pre>{@code
 * @Transactional
 * void place(Order order) {
 *     orders.save(order);
 *     template.send("orders", order.id(), order);
 * }
 * }</pre>
 *
 * <p>Immutable and thread-safe.
 */
public final class TernTemplate {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private final TernMQ queue;
    private final Producer producer;
    private final TransactionPolicy policy;

    private TernTemplate(TernMQ queue, Producer producer, TransactionPolicy policy) {
        this.queue = queue.following(policy);
        this.producer = producer.following(policy);
        this.policy = policy;
    }

    private TernTemplate with(TransactionPolicy newPolicy) {
        return new TernTemplate(queue, producer, newPolicy);
    }

    /**
     * Creates a template in {@link TransactionMode#AUTO}.
     *
     * @param queue not closed by the template
     */
    public TernTemplate(TernMQ queue) {
        this(queue, queue, new TransactionPolicy(queue, TransactionMode.AUTO, null, false));
    }

    /**
     * Uses a custom producer.
     *
     * @param newProducer a producer of the same queue
     * @return a copy
     */
    public TernTemplate by(Producer newProducer) {
        return new TernTemplate(queue, newProducer, policy);
    }

    /**
     * Rejects sends outside a blocking transaction if the application has a {@link ReactiveTransactionManager}. A
     * thread cannot tell whether it works for a reactive transaction, whose rollback would not undo a send. The modes
     * {@link TransactionMode#IMMEDIATE} and {@link TransactionMode#AFTER_COMMIT} accept that.
     *
     * @param beans the application's beans
     * @return a copy, or this template if there is no such manager
     */
    public TernTemplate checking(ListableBeanFactory beans) {
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, ReactiveTransactionManager.class, true, false)
                                .length
                        == 0
                ? this
                : with(policy.withReactiveTransactions());
    }

    /**
     * Makes messages part of transactions on a {@code DataSource}.
     *
     * @param dataSource the database that holds the queue
     * @return a copy in {@link TransactionMode#JOINED}
     */
    public TernTemplate joining(Object dataSource) {
        return with(policy.withMode(TransactionMode.JOINED, dataSource));
    }

    /**
     * Selects a transaction mode.
     *
     * @param newMode any but {@link TransactionMode#JOINED}, for which there is {@link #joining}
     * @return a copy
     */
    public TernTemplate inTransactions(TransactionMode newMode) {
        if (newMode == TransactionMode.JOINED) {
            throw new IllegalArgumentException("mode: JOINED (expected: joining(dataSource))");
        }
        return with(policy.withMode(newMode, newMode == TransactionMode.AUTO ? policy.dataSource() : null));
    }

    /**
     * Sends a message.
     *
     * @param topic the destination
     * @param body  bytes, a string, or an object that is written as JSON
     * @return as for {@link #send(Message)}
     * @throws TernMQException as for {@link #send(Message)}
     */
    public SendReceipt send(String topic, Object body) {
        return send(Message.to(topic).body(body));
    }

    /**
     * Sends a message with a key. Only an ordered listener keeps the order of such a key, and there
     * a failing one blocks the other keys of its partition; {@link #sendOrdered} avoids that.
     *
     * @param topic the destination
     * @param key   the business key, such as an order id
     * @param body  bytes, a string, or an object that is written as JSON
     * @return as for {@link #send(Message)}
     * @throws TernMQException as for {@link #send(Message)}
     */
    public SendReceipt send(String topic, String key, Object body) {
        return send(Message.to(topic).key(key).body(body));
    }

    /**
     * Sends a message whose key is also its ordering key. A listener handles each key in order and different keys in
     * parallel. A failing message blocks only its own key.
     *
     * @param topic the destination
     * @param key   the business key, such as an order id
     * @param body  bytes, a string, or an object that is written as JSON
     * @return as for {@link #send(Message)}
     * @throws TernMQException as for {@link #send(Message)}
     */
    public SendReceipt sendOrdered(String topic, String key, Object body) {
        return send(Message.to(topic).key(key).orderingGroup(key).body(body));
    }

    /**
     * Sends a delayed message. To be able to cancel it, use {@link #sendCancellable(String, Object, Duration)}.
     *
     * @param topic the destination
     * @param body  bytes, a string, or an object that is written as JSON
     * @param delay positive, up to ten years
     * @return as for {@link #send(Message)}
     * @throws TernMQException as for {@link #send(Message)}
     */
    public SendReceipt sendDelayed(String topic, Object body, Duration delay) {
        return send(Message.to(topic).body(body).delay(delay));
    }

    /**
     * Sends a message.
     *
     * @param message the message
     * @return the receipt. In a transaction, only its id, topic, recall handle and job result are reliable
     * @throws TernMQException if it cannot be sent. If the send is deferred until the commit, a failure is instead
     *     thrown by the commit, as a {@link NotSentAfterCommitException}
     */
    public SendReceipt send(Message message) {
        return producer.send(message);
    }

    /**
     * Sends a delayed message that can be cancelled.
     *
     * @param topic the destination
     * @param body  bytes, a string, or an object that is written as JSON
     * @param delay positive, up to ten years, counted from this call
     * @return as for {@link #sendCancellable(Message)}
     */
    public String sendCancellable(String topic, Object body, Duration delay) {
        return sendCancellable(Message.to(topic).body(body).delay(delay));
    }

    /**
     * Sends a delayed message that can be cancelled. The token is available before the commit, so it can be stored in
     * the same transaction.
     *
     * @param message with a delay or a delivery time
     * @return the token for {@link #cancel(String)}, valid in every process that uses the same queue. If the message
     *     id is generated, the token has at most 500 characters
     * @throws IllegalArgumentException if the message is not delayed
     * @throws TernMQException as for {@link #send(Message)}
     */
    public String sendCancellable(Message message) {
        if (!message.isDelayed()) {
            throw new IllegalArgumentException("message: not delayed (expected: a delay or a delivery time)");
        }
        SendReceipt receipt = producer.send(message);
        return message.job()
                .map(job -> CancellationToken.ofJob(receipt.partition().topic(), job.key()))
                .orElseGet(() -> CancellationToken.of(receipt))
                .toString();
    }

    /**
     * Cancels a delayed message. In a transaction, the cancellation takes effect only if the transaction commits.
     * Nothing happens if the message is already due or already cancelled. A listener must therefore still check
     * whether the message it receives is relevant.
     *
     * @param token from {@link #sendCancellable(Message)}
     * @return whether the message was cancelled; {@link RecallResult#UNKNOWN} if that is decided after the commit
     * @throws IllegalArgumentException if it is not such a token
     * @throws TernMQException if the queue fails. If the cancellation is deferred until the commit, a failure is
     *     instead thrown by the commit, as a {@link NotSentAfterCommitException}
     */
    public RecallResult cancel(String token) {
        return CancellationToken.parse(Objects.requireNonNull(token, "token")).cancelWith(producer);
    }

    /**
     * Cancels the pending {@linkplain Message#replacing keyed job} with this key, if there is one. In a transaction, the
     * cancellation takes effect only if the transaction commits.
     *
     * @param topic  the topic of the job
     * @param jobKey the job key
     * @return as for {@link Producer#cancel}
     * @throws TernMQException as for {@link #cancel(String)}
     */
    public JobResult cancel(String topic, String jobKey) {
        return producer.cancel(topic, jobKey);
    }

    /**
     * Sends a message without waiting.
     *
     * @param topic the destination
     * @param body  bytes, a string, or an object that is written as JSON
     * @return as for {@link #sendAsync(Message)}
     */
    public CompletableFuture<SendReceipt> sendAsync(String topic, Object body) {
        return sendAsync(Message.to(topic).body(body));
    }

    /**
     * Sends a message without waiting.
     *
     * <p>In a transaction, the future completes after the commit and is cancelled by a rollback. If the transaction's
     * own thread waits for the future, the future completes at once with a provisional receipt. In that receipt only
     * the id, the topic and the recall handle are reliable. If the send fails and the caller ignores the future, the
     * commit throws.
     *
     * @param message the message
     * @return completes when the message is stored
     */
    public CompletableFuture<SendReceipt> sendAsync(Message message) {
        return producer.sendAsync(message);
    }

    /**
     * Sends a request at once, outside any transaction, and waits up to 10 s for a {@link TernListener}'s return value.
     *
     * @param topic  the destination
     * @param body   bytes, a string, or an object that is written as JSON
     * @param answer the type of the response
     * @param <T>    the type of the response
     * @return the response
     * @throws io.ternmq.RequestFailedException  if the listener throws
     * @throws io.ternmq.OutcomeUnknownException if there is no response in time
     */
    public <T> T request(String topic, Object body, Class<T> answer) {
        return request(Message.to(topic).body(body), REQUEST_TIMEOUT).as(answer);
    }

    /**
     * Sends a request at once, outside any transaction, and waits for a {@link TernListener}'s return value.
     *
     * @param request not delayed
     * @param timeout how long to wait for the response
     * @return the response
     * @throws io.ternmq.RequestFailedException  if the listener throws
     * @throws io.ternmq.OutcomeUnknownException if there is no response in time
     */
    public ReceivedMessage request(Message request, Duration timeout) {
        return queue.request(request, timeout);
    }

    /**
     * Returns the queue. Its sends and cancellations follow Spring's transactions as this template's do.
     *
     * @return the queue that this template sends to
     */
    public TernMQ queue() {
        return queue;
    }
}
