package io.ternmq;

import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The dead letters of a consumer group. Thread-safe; throws the same exceptions as {@link Admin}.
 *
 * <p>An {@code id} is a {@link DeadLetter#handle}, or a message id. A message id selects the newest dead letter with
 * that id.
 */
public interface DeadLetterQueue {

    /**
     * Counts the dead letters that need attention.
     *
     * @return the number that have not been retried, redriven or discarded
     */
    long unresolved();

    /**
     * Lists dead letters, including resolved ones.
     *
     * @param selection which dead letters, and in which direction
     * @return a lazy stream, as for {@link TopicMessages#browse}; empty if the group has none
     */
    Stream<DeadLetter> browse(MessageSelection selection);

    /**
     * Like {@link #browse(MessageSelection)}, and also selects by error and original topic.
     *
     * @param selection which dead letters, and in which direction
     * @return a lazy stream; empty if the group has none
     */
    Stream<DeadLetter> select(DeadLetterSelection selection);

    /**
     * Counts the selected dead letters that are unresolved, and changes nothing. It reads all that are unresolved.
     *
     * @param selection which dead letters; its direction is ignored
     * @return the plan, which can then retry, redrive or discard them
     */
    DeadLetterPlan plan(DeadLetterSelection selection);

    /**
     * Looks up a dead letter.
     *
     * @param id a handle or a message id
     * @return the dead letter, or empty
     */
    Optional<DeadLetter> find(String id);

    /**
     * Delivers a dead letter again to this group only, with a fresh attempt count, and marks it as resolved.
     *
     * @param id a handle or a message id; the dead letter is delivered even if it is already resolved
     * @throws InvalidRequestException if the dead letter or its topic does not exist
     */
    default void retry(String id) {
        retry(id, UnaryOperator.identity());
    }

    /**
     * Like {@link #retry(String)}, but delivers an edited copy.
     *
     * <pre>{@code deadLetters.retry(id, message -> message.body(corrected).property("fixed-by", "ann"));}</pre>
     *
     * @param id a handle or a message id
     * @param edit called on this thread; may change everything but the topic, the id and the delay
     */
    void retry(String id, UnaryOperator<Message> edit);

    /**
     * Retries the dead letters that are unresolved when the call starts, oldest first in each shard.
     *
     * @return how many were retried
     * @throws InvalidRequestException if some could not be retried, for example because their topic is gone; the others
     *     are still retried
     */
    long retryAll();

    /**
     * Sends a dead letter to its topic again and marks it as resolved. Unlike a retry, this reaches <em>every</em> group
     * of the topic; {@link Admin#lags} names them.
     *
     * @param id a handle or a message id
     * @param edit as for {@link #retry(String, UnaryOperator)}, and may also change the topic
     * @throws InvalidRequestException if there is no such dead letter
     */
    void redrive(String id, UnaryOperator<Message> edit);

    /**
     * Marks a dead letter as resolved, and sends nothing. It stays until retention or a purge deletes it.
     *
     * @param id a handle or a message id
     * @throws InvalidRequestException if there is no such dead letter
     */
    void discard(String id);

    /**
     * Deletes all of the group's dead letters.
     *
     * @return how many there were, including resolved ones
     */
    long purge();
}
