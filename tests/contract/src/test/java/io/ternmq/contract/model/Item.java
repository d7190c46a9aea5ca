package io.ternmq.contract.model;

import io.ternmq.Message;
import io.ternmq.contract.model.QueueModel.Member;
import io.ternmq.contract.model.QueueModel.Outcome;
import io.ternmq.contract.model.QueueModel.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A message in the ledger. */
final class Item {
    final String name;
    final String topic;
    final String tag;

    // These are set before the item is added to the model.

    Message message;

    /** The messages that share it must be handled one at a time by an ordered group. */
    String key;

    String lane = "";

    /** The fair key; empty for none. */
    String tenant = "";

    /** Who sent it, and so whose quota it counts against. */
    User sender = User.SHOP;

    /** Whether every attempt to handle it fails. */
    boolean isStuck;

    /** Whether compaction may remove it. */
    boolean isOverwritten;

    // The model guards the rest.

    final Deque<Outcome> failures = new ArrayDeque<>();
    final List<String> history = new CopyOnWriteArrayList<>();
    final List<Member> handlers = new ArrayList<>();
    State state = State.HIDDEN;
    String path = QueueModel.UNORDERED;

    /** Whether it has arrived with its ordering key, which not every protocol can send. */
    volatile boolean hasOrderingKey;

    long rank;
    boolean isExpired;
    boolean isInTopic;
    boolean wasDelivered;
    boolean hasFailed;

    /** Whether the group may skip it. */
    boolean isOptional;

    /** Whether the sender does not know that it was stored. */
    boolean isUncertain;

    /** Whether it may be delivered although it was acknowledged. */
    boolean mayRepeat;

    /** The member that last dead-lettered it. If that member dies, the dead letter may never have been stored. */
    @Nullable
    Member deadLetteredBy;

    /** The member that has kept the message's lane open since before it was sent. */
    @Nullable
    Member laneKeeper;

    Item(String name, String topic, String tag) {
        this.name = name;
        this.topic = topic;
        this.tag = tag;
        this.key = name;
        this.message = Message.to(topic).tag(tag).property("name", name).property("kind", tag);
    }

    boolean isOwed() {
        return !isOptional && !isUncertain && !isOverwritten;
    }

    int bodyBytes() {
        return message.body() instanceof byte[] bytes ? bytes.length : 0;
    }

    @Override
    public String toString() {
        return String.join(" ", name, topic, tenant, key, tag, lane, path, state.name(), history.toString());
    }
}
