package io.ternmq.runtime.send;

import io.ternmq.Partition;
import java.time.Duration;
import java.util.List;

/** What an asynchronous send holds in the {@link KeySequence} of each of its keys. */
interface Turn {

    /** Reports a failed attempt. The send is resumed when its turn comes again. */
    void retryAfter(Duration backOff);

    /** Like {@link #retryAfter}, for a send that was rejected because the topic's partition count has changed. */
    void redirectAfter(Duration backOff);

    /**
     * Returns the partitions to choose among. The sends in flight share them, because a send with a newer route
     * would overtake an earlier one that is rejected for its route.
     */
    List<Partition> route(List<Partition> writable);

    void leave(boolean mayBeStored);
}
