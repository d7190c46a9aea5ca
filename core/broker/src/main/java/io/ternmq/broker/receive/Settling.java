package io.ternmq.broker.receive;

import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Outcome;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.lease.ChangedLease;
import io.ternmq.broker.lease.LeaseAnswer;
import io.ternmq.broker.lease.LeaseHandle;
import io.ternmq.broker.lease.Leases;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopAnswer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Acknowledges, extends, retries, releases and dead-letters leased messages. Thread-safe. */
public final class Settling {
    private final Leases leases;

    Settling(Leases leases) {
        this.leases = leases;
    }

    /**
     * Settles one lease, or several of one queue that were received together.
     *
     * @param answer gets {@link LeaseAnswer#DONE} on success; an already acknowledged message cannot be changed
     */
    public void settle(Client client, LeaseHandle lease, Settlement how, Answer<ChangedLease> answer) {
        client.principal().toReceive(lease.queue().group());
        if (!client.submit(command(lease, how, client, answer))) {
            answer.refused(RefusedException.busy());
        }
    }

    /**
     * The result for one lease of a batch.
     *
     * @param answer meaningless if the request was rejected
     * @param refused the rejection, or null
     */
    public record Settled(LeaseAnswer answer, @Nullable RefusedException refused) {}

    /**
     * Settles several leases.
     *
     * @param answer gets the results in order, once all are complete
     */
    public void settle(Client client, List<LeaseHandle> all, Settlement how, Answer<List<Settled>> answer) {
        Several several = new Several(all.size(), answer);
        for (int i = 0; i < all.size(); i++) {
            settle(client, all.get(i), how, several.at(i));
        }
        several.oneLess();
    }

    private Command command(LeaseHandle lease, Settlement how, Client client, Answer<ChangedLease> answer) {
        if (how instanceof Settlement.Extended extended) {
            return leases.change(lease, extended.invisibleMs(), changed(client, answer));
        }
        if (how instanceof Settlement.Retried retried) {
            return leases.tryAgain(lease, retried.delayMs(), retried.retryMax(), changed(client, answer));
        }
        Outcome<LeaseAnswer> ended =
                new LoopAnswer<>(client, answer.after((LeaseAnswer each) -> answer.done(new ChangedLease(each, 0))));
        if (how instanceof Settlement.PutBack back) {
            return leases.takeBack(lease, back.delayMs(), ended);
        }
        return how instanceof Settlement.Buried buried
                ? leases.bury(lease, buried.failure(), ended)
                : leases.acknowledge(lease, ended);
    }

    /** A result without a new pop time means that the message was already acknowledged. */
    private static Outcome<ChangedLease> changed(Client client, Answer<ChangedLease> answer) {
        return new LoopAnswer<>(
                client,
                answer.after((ChangedLease changed) -> answer.done(
                        changed.answer() == LeaseAnswer.DONE && changed.popTimeMs() == 0
                                ? new ChangedLease(LeaseAnswer.UNKNOWN, 0)
                                : changed)));
    }

    /** Collects the results of a batch on the client's event loop. */
    private static final class Several {
        private final @Nullable Settled[] settled;
        private final Answer<List<Settled>> answer;
        private int missing;

        Several(int count, Answer<List<Settled>> answer) {
            this.settled = new Settled[count];
            this.answer = answer;
            this.missing = count + 1; // one extra until all commands are submitted
        }

        Answer<ChangedLease> at(int index) {
            return new Answer<>() {
                @Override
                public void done(ChangedLease changed) {
                    ended(new Settled(changed.answer(), null));
                }

                @Override
                public void refused(RefusedException why) {
                    ended(new Settled(LeaseAnswer.UNKNOWN, why));
                }

                @Override
                public void unknown(String detail) {
                    ended(new Settled(LeaseAnswer.UNKNOWN, RefusedException.busy()));
                }

                private void ended(Settled one) {
                    settled[index] = one;
                    oneLess();
                }
            };
        }

        void oneLess() {
            missing--;
            if (missing == 0) {
                answer.done(Arrays.stream(settled).map(Objects::requireNonNull).toList());
            }
        }
    }
}
