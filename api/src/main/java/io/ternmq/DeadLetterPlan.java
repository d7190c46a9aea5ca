package io.ternmq;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The selected dead letters that were unresolved when the plan was made. Its actions touch no others, and skip those
 * that have been resolved since, so an interrupted action can be repeated. They block until they are done, are not
 * rate-limited, and throw the same exceptions as {@link Admin}. Thread-safe.
 *
 * <pre>{@code
 * DeadLetterPlan plan = deadLetters.plan(DeadLetterSelection.ALL.error("timed out"));
 * plan.causes().forEach(System.out::println);
 * plan.retry(progress -> System.out.println(progress.resolved() + " of " + plan.count()));
 * }</pre>
 */
public interface DeadLetterPlan {
    /**
     * Returns the size of the plan.
     *
     * @return the number of its dead letters
     */
    long count();

    /**
     * Counts the dead letters by error and original topic.
     *
     * @return the most frequent cause first
     */
    List<Cause> causes();

    /**
     * Delivers the dead letters again to their group only, as {@link DeadLetterQueue#retry(String)} does.
     *
     * @param listener is called on this thread after each batch; it may block to slow the action down
     * @return the totals, with the first 1,000 failures
     * @throws InvalidRequestException if the group does not exist
     */
    Progress retry(Consumer<Progress> listener);

    /**
     * Sends the dead letters to their original topics, for <em>every</em> group of those.
     *
     * @param listener as for {@link #retry}
     * @return as for {@link #retry}
     */
    Progress redrive(Consumer<Progress> listener);

    /**
     * Sends the dead letters to another topic.
     *
     * @param topic the topic
     * @param listener as for {@link #retry}
     * @return as for {@link #retry}
     * @throws InvalidRequestException if the topic does not exist or is not writable
     */
    Progress redriveTo(String topic, Consumer<Progress> listener);

    /**
     * Marks the dead letters as resolved, and sends nothing. They stay until retention or a purge deletes them.
     *
     * @param listener as for {@link #retry}
     * @return as for {@link #retry}
     */
    Progress discard(Consumer<Progress> listener);

    /**
     * The dead letters with one error and original topic.
     *
     * @param error as {@link DeadLetterSelection#error(String)} accepts it, with {@code *} for numbers and ids that vary;
     *     absent for all further errors, if there are more than 500
     * @param topic absent if it is unknown
     * @param count their number
     */
    record Cause(Optional<String> error, Optional<String> topic, long count) {}

    /**
     * What an action has done so far.
     *
     * @param resolved the number of dead letters that it has resolved
     * @param failed the number that it could not resolve; they stop no other
     * @param failures for a listener, those of the last batch
     */
    record Progress(long resolved, long failed, List<Failure> failures) {}

    /**
     * A dead letter that stays unresolved.
     *
     * @param id its message id
     * @param reason why it could not be sent
     */
    record Failure(String id, String reason) {}
}
