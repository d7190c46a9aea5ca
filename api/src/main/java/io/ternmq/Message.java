package io.ternmq;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A message to send. Immutable: each setter returns a copy, so a message can serve as a template.
 * <pre>{@code Message.to("orders").key("42").tag("paid").body("…").delay(Duration.ofMinutes(5))}</pre>
 */
public final class Message {

    /** The maximum delay: ten years. */
    public static final Duration DELAY_MAX = Duration.ofDays(3_653);

    /** The maximum length of an id, in characters. */
    public static final int ID_CHARS_MAX = 255;

    private static final byte[] NO_BODY = {};

    /** Stands for a null body, by its identity. */
    private static final Object NULL_BODY = new Object();

    private final String topic;
    private final Object body;
    private final List<String> keys;
    private final Map<String, String> properties;
    private final Routing routing;
    private final Expiry expiry;
    private final Optional<String> id;
    private final Binary binary;
    private final Optional<KeyedJob> job;

    /**
     * The fields of which the keys and properties are views.
     *
     * @param key null if only text keys were set
     * @param headers null if only properties were set
     */
    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    private record Binary(byte @Nullable [] key, @Nullable List<MessageHeader> headers) {
        static final Binary NONE = new Binary(null, null);
    }

    /** The fields that determine when and to which consumers the message is delivered. */
    private record Routing(
            Optional<String> tag,
            Optional<String> orderingGroup,
            Optional<String> lane,
            Optional<Duration> delay,
            Optional<Instant> deliverAt,
            int priority) {

        static final Routing NONE = new Routing(
                Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), 0);
    }

    /** At most one of the two is present. */
    private record Expiry(Optional<Duration> after, Optional<Instant> at) {
        static final Expiry NONE = new Expiry(Optional.empty(), Optional.empty());
    }

    private Message(
            String topic,
            Object body,
            List<String> keys,
            Map<String, String> properties,
            Routing routing,
            Expiry expiry,
            Optional<String> id,
            Binary binary,
            Optional<KeyedJob> job) {
        this.topic = topic;
        this.body = body;
        this.keys = keys;
        this.properties = properties;
        this.routing = routing;
        this.expiry = expiry;
        this.id = id;
        this.binary = binary;
        this.job = job;
    }

    /**
     * Creates a message.
     *
     * @param topic the destination topic: letters and digits of any script, and {@code -_.:@#+|%}
     * @return a message with an empty body
     */
    public static Message to(String topic) {
        return new Message(
                present("topic", topic),
                NO_BODY,
                List.of(),
                Map.of(),
                Routing.NONE,
                Expiry.NONE,
                Optional.empty(),
                Binary.NONE,
                Optional.empty());
    }

    /**
     * Changes the topic.
     *
     * @param newTopic the destination topic
     * @return a modified copy
     */
    public Message toTopic(String newTopic) {
        return new Message(present("topic", newTopic), body, keys, properties, routing, expiry, id, binary, job);
    }

    /**
     * Sets an application-defined message id. By default, an id is generated for each send. A topic with the attribute
     * {@code deduplication.window} stores each id only once within that window, which makes sends idempotent.
     *
     * @param newId non-empty, without spaces, at most {@value #ID_CHARS_MAX} characters
     * @return a modified copy
     */
    public Message id(String newId) {
        if (newId.isEmpty() || newId.length() > ID_CHARS_MAX || !newId.chars().allMatch(Message::isVisible)) {
            throw new IllegalArgumentException(
                    "id: '" + newId + "' (expected: 1 to " + ID_CHARS_MAX + " characters without spaces)");
        }
        return new Message(topic, body, keys, properties, routing, expiry, Optional.of(newId), binary, job);
    }

    private static boolean isVisible(int character) {
        return !Character.isWhitespace(character) && !Character.isISOControl(character);
    }

    /**
     * Sets the body. A byte array is sent as is and a string as UTF-8; any other object is serialised by a
     * {@link BodyConverter} when it is sent.
     *
     * @param newBody the body; a byte array is not copied, so do not modify it until the send completes
     * @return a modified copy
     */
    public Message body(Object newBody) {
        return new Message(
                topic, Objects.requireNonNull(newBody, "body"), keys, properties, routing, expiry, id, binary, job);
    }

    /**
     * Makes the body null, which is a null value for Kafka's consumers. In a compacted topic it deletes the key.
     *
     * @return a modified copy
     */
    public Message nullBody() {
        return body(NULL_BODY);
    }

    /**
     * Adds a key by which the message can be looked up. Unless there is an {@link #orderingGroup}, the first key also
     * selects the partition, and an {@linkplain ConsumerBuilder#ordered ordered} consumer handles messages with the same
     * first key in order. Such a message also waits for the other keys of its partition; an ordering group does not.
     *
     * @param key not blank; it may contain spaces, but no other white space
     * @return a modified copy
     */
    public Message key(String key) {
        return keys(List.of(key));
    }

    /**
     * Adds several keys.
     *
     * @param moreKeys the keys, each as for {@link #key}
     * @return a modified copy
     */
    public Message keys(Collection<String> moreKeys) {
        List<String> more = new ArrayList<>(keys);
        for (String key : moreKeys) {
            if (!isTextKey(key)) {
                throw new IllegalArgumentException(
                        "key: '" + key + "' (expected: not blank, with no white space but spaces)");
            }
            if (binary.key != null && keys.isEmpty()) {
                throw new IllegalArgumentException(
                        "key: '" + key + "' (expected: none, as the message has a binary key)");
            }
            more.add(key);
        }
        List<String> all =
                more.size() == 1 ? Collections.singletonList(more.get(0)) : Collections.unmodifiableList(more);
        return new Message(topic, body, all, properties, routing, expiry, id, binary, job);
    }

    /**
     * Sets a key of any bytes, as Kafka's producers do, in place of all other keys. It selects the partition like a
     * {@linkplain #key text key}, and is the same as one if it is that key's UTF-8.
     *
     * @param key the bytes, which are copied; may be empty
     * @return a modified copy
     */
    public Message binaryKey(byte[] key) {
        List<String> view = MessageHeader.decode(key).filter(text -> isStorable(text) && isTextKey(text)).stream()
                .toList();
        return new Message(
                topic, body, view, properties, routing, expiry, id, new Binary(key.clone(), binary.headers), job);
    }

    private static boolean isTextKey(String key) {
        for (int i = 0; i < key.length(); i++) {
            if (key.charAt(i) != ' ' && Character.isWhitespace(key.charAt(i))) {
                return false;
            }
        }
        return !key.isBlank();
    }

    /** U+0002 ends a stored property. */
    private static boolean isStorable(String text) {
        return !text.isEmpty() && text.indexOf('\u0002') < 0;
    }

    /**
     * Sets the tag, which consumers can filter by.
     *
     * @param newTag a non-empty tag
     * @return a modified copy
     */
    public Message tag(String newTag) {
        return with(new Routing(
                Optional.of(present("tag", newTag)),
                routing.orderingGroup,
                routing.lane,
                routing.delay,
                routing.deliverAt,
                routing.priority));
    }

    /**
     * Sets a user property, which consumers can read and filter by. It is a {@linkplain #header header} whose value is
     * text, and replaces all headers of that name.
     *
     * @param name a non-empty name; reserved names are rejected when the message is sent
     * @param value a non-empty value without the control characters U+0001 and U+0002
     * @return a modified copy
     */
    public Message property(String name, String value) {
        return withProperties(Map.of(name, value));
    }

    /**
     * Sets several user properties, and keeps the others.
     *
     * @param moreProperties the properties, each as for {@link #property}
     * @return a modified copy
     * @throws IllegalArgumentException if a name or a value is empty
     */
    public Message withProperties(Map<String, String> moreProperties) {
        Map<String, String> more = new LinkedHashMap<>(properties);
        moreProperties.forEach(
                (name, value) -> more.put(present("property", name), present("property " + name, value)));
        if (binary.headers != null) {
            List<MessageHeader> all = new ArrayList<>(binary.headers);
            all.removeIf(header -> moreProperties.containsKey(header.name()));
            moreProperties.forEach((name, value) -> all.add(MessageHeader.ofText(name, value)));
            return headers(all);
        }
        return new Message(topic, body, keys, Collections.unmodifiableMap(more), routing, expiry, id, binary, job);
    }

    /**
     * Appends a header. Headers keep their order, and names may repeat.
     *
     * @param name any name
     * @param value the bytes, which are copied; null differs from empty
     * @return a modified copy
     */
    public Message header(String name, byte @Nullable [] value) {
        List<MessageHeader> all = new ArrayList<>(headers());
        all.add(MessageHeader.of(name, value));
        return headers(all);
    }

    /**
     * Replaces all headers, and with them all properties.
     *
     * @param newHeaders the headers in order, such as those of a received message
     * @return a modified copy
     */
    public Message headers(List<MessageHeader> newHeaders) {
        List<MessageHeader> all = List.copyOf(newHeaders);
        Map<String, String> view = new LinkedHashMap<>();
        for (MessageHeader header : all) {
            header.text()
                    .filter(text -> isStorable(text) && isStorable(header.name()))
                    .ifPresentOrElse(text -> view.put(header.name(), text), () -> view.remove(header.name()));
        }
        return new Message(
                topic,
                body,
                keys,
                Collections.unmodifiableMap(view),
                routing,
                expiry,
                id,
                new Binary(binary.key, all),
                job);
    }

    /**
     * Sets the ordering group (RocketMQ's message group). Consumers process the messages of one ordering group
     * sequentially.
     *
     * @param group a non-empty name
     * @return a modified copy
     */
    public Message orderingGroup(String group) {
        return with(new Routing(
                routing.tag,
                Optional.of(present("orderingGroup", group)),
                routing.lane,
                routing.delay,
                routing.deliverAt,
                routing.priority));
    }

    /**
     * Delays delivery, replacing any delivery time.
     *
     * @param delay positive and at most {@link #DELAY_MAX}
     * @return a modified copy
     */
    public Message delay(Duration delay) {
        if (delay.isNegative() || delay.isZero() || delay.compareTo(DELAY_MAX) > 0) {
            throw new IllegalArgumentException(
                    "delay: " + delay + " (expected: above 0 and at most " + DELAY_MAX + ")");
        }
        return with(new Routing(
                routing.tag,
                routing.orderingGroup,
                routing.lane,
                Optional.of(delay),
                Optional.empty(),
                routing.priority));
    }

    /**
     * Schedules delivery for a point in time, replacing any delay.
     *
     * @param time the delivery time; a time in the past means immediately
     * @return a modified copy
     */
    public Message deliverAt(Instant time) {
        return with(new Routing(
                routing.tag,
                routing.orderingGroup,
                routing.lane,
                Optional.empty(),
                Optional.of(time),
                routing.priority));
    }

    /**
     * Lets the message expire if it is not delivered in time, as {@link #expireAt(Instant)} describes. The time counts
     * from the send by the sender's clock, or from the end of the message's delay. Replaces any expiry time.
     *
     * @param timeToLive 1 ms to {@link #DELAY_MAX}
     * @return a modified copy
     */
    public Message expireAfter(Duration timeToLive) {
        if (timeToLive.compareTo(Duration.ofMillis(1)) < 0 || timeToLive.compareTo(DELAY_MAX) > 0) {
            throw new IllegalArgumentException("expireAfter: " + timeToLive + " (expected: 1 ms to " + DELAY_MAX + ")");
        }
        return with(new Expiry(Optional.of(timeToLive), Optional.empty()));
    }

    /**
     * Lets the message expire at a point in time, replacing any time to live. From then on no attempt starts, not even
     * a retry: when the message's turn comes in a group, it becomes a dead letter of that group. A handler that is
     * already running continues.
     *
     * <p>A broadcast consumer skips the message. A reader still gets it, and can check
     * {@link ReceivedMessage#expiresAt}.
     * A send to a server that cannot let messages expire fails with an {@link UnsupportedException}.
     *
     * @param time the expiry time; with a time in the past, the message is stored and has already expired
     * @return a modified copy
     */
    public Message expireAt(Instant time) {
        return with(new Expiry(Optional.empty(), Optional.of(time)));
    }

    /**
     * Makes this a keyed job that replaces the topic's pending job with the same key. A job is pending from its send
     * until it is due, so the message needs a {@link #delay} or a {@linkplain #deliverAt delivery time}.
     * {@link SendReceipt#jobResult} says what the send has done, and {@link Producer#cancel} cancels the job.
     *
     * <p>The job key also becomes the {@link #key} of a message that has neither a key nor an ordering group. A
     * producer's own {@link QueueSelector} does not apply to jobs.
     *
     * @param jobKey as for {@link #key}, without control characters, and at most {@value #ID_CHARS_MAX} characters
     * @return a modified copy
     */
    public Message replacing(String jobKey) {
        return with(new KeyedJob(checkedJobKey(jobKey), true, job.flatMap(KeyedJob::atMost)));
    }

    /**
     * Like {@link #replacing}, but keeps the pending job with the same key, and skips this message instead.
     *
     * @param jobKey as for {@link #replacing}
     * @return a modified copy
     */
    public Message unlessPending(String jobKey) {
        return with(new KeyedJob(checkedJobKey(jobKey), false, job.flatMap(KeyedJob::atMost)));
    }

    /**
     * Limits how long replacements can postpone a keyed job. The wait counts from the send that found no job pending.
     *
     * @param longestWait at least a millisecond, and at most {@link #DELAY_MAX}
     * @return a modified copy
     * @throws IllegalStateException if the message has no job key yet
     */
    public Message atMost(Duration longestWait) {
        if (longestWait.compareTo(Duration.ofMillis(1)) < 0 || longestWait.compareTo(DELAY_MAX) > 0) {
            throw new IllegalArgumentException("atMost: " + longestWait + " (expected: 1 ms to " + DELAY_MAX + ")");
        }
        KeyedJob keyed = job.orElseThrow(
                () -> new IllegalStateException("atMost: without a job key (expected: replacing(key) before it)"));
        return with(new KeyedJob(keyed.key(), keyed.replaces(), Optional.of(longestWait)));
    }

    private static String checkedJobKey(String key) {
        if (!isTextKey(key) || key.length() > ID_CHARS_MAX || key.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("job key: '" + key + "' (expected: not blank, at most " + ID_CHARS_MAX
                    + " characters, no control characters, and no white space but spaces)");
        }
        return key;
    }

    /**
     * Routes the message to a canary lane. The message goes to the consumers that joined that lane if there are any,
     * and otherwise to the regular consumers.
     *
     * @param lane a non-empty lane name
     * @return a modified copy
     */
    public Message lane(String lane) {
        return with(new Routing(
                routing.tag,
                routing.orderingGroup,
                Optional.of(present("lane", lane)),
                routing.delay,
                routing.deliverAt,
                routing.priority));
    }

    /**
     * Sets the priority. Topics with the attribute {@code message.type=PRIORITY} deliver higher priorities first.
     * Other topics only pass the value on to the consumer.
     *
     * @param priority 0 (the default) or more
     * @return a modified copy
     */
    public Message priority(int priority) {
        if (priority < 0) {
            throw new IllegalArgumentException("priority: " + priority + " (expected: 0 or more)");
        }
        return with(new Routing(
                routing.tag, routing.orderingGroup, routing.lane, routing.delay, routing.deliverAt, priority));
    }

    /**
     * Returns the destination topic.
     *
     * @return the topic name
     */
    public String topic() {
        return topic;
    }

    /**
     * Returns the application-defined id.
     *
     * @return the value given to {@link #id(String)}, or empty if each send generates one
     */
    public Optional<String> id() {
        return id;
    }

    /**
     * Returns the body.
     *
     * @return the value given to {@link #body(Object)}, or an empty byte array
     */
    public Object body() {
        return isBodyNull() ? NO_BODY : body;
    }

    /**
     * Returns whether the body, which is then empty, stands for null.
     *
     * @return true after {@link #nullBody}
     */
    public boolean isBodyNull() {
        return NULL_BODY.equals(body);
    }

    /**
     * Returns the key as bytes.
     *
     * @return a copy of the binary key, or else the first key in UTF-8, or empty
     */
    public Optional<byte[]> binaryKey() {
        if (binary.key != null) {
            return Optional.of(binary.key.clone());
        }
        return keys.isEmpty() ? Optional.empty() : Optional.of(keys.get(0).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the headers, which include the properties.
     *
     * @return an unmodifiable list, in order
     */
    public List<MessageHeader> headers() {
        return binary.headers != null
                ? binary.headers
                : properties.entrySet().stream()
                        .map(each -> MessageHeader.ofText(each.getKey(), each.getValue()))
                        .toList();
    }

    /**
     * Returns whether a binary key, a header or a null body was set.
     *
     * @return false if {@link #keys()}, {@link #properties()} and {@link #body()} are sure to show everything
     */
    public boolean hasBinaryFields() {
        return binary.key != null || binary.headers != null || isBodyNull();
    }

    /**
     * Returns the text whose hash selects the partition by default.
     *
     * @return the ordering group, or else the first key, or else {@code b} and the binary key in unpadded Base64; the
     *     empty string if there is none of these
     */
    public String routingKey() {
        if (routing.orderingGroup.isPresent()) {
            return routing.orderingGroup.get();
        }
        if (!keys.isEmpty()) {
            return keys.get(0);
        }
        return binary.key == null
                ? ""
                : "b" + Base64.getEncoder().withoutPadding().encodeToString(binary.key);
    }

    /**
     * Returns the keys.
     *
     * @return the keys in the order they were added
     */
    public List<String> keys() {
        return keys;
    }

    /**
     * Returns the tag.
     *
     * @return the tag, or empty
     */
    public Optional<String> tag() {
        return routing.tag;
    }

    /**
     * Returns the user properties: the last header of each name, if its value is non-empty text.
     *
     * @return an unmodifiable map
     */
    public Map<String, String> properties() {
        return properties;
    }

    /**
     * Returns the ordering group.
     *
     * @return the ordering group, or empty
     */
    public Optional<String> orderingGroup() {
        return routing.orderingGroup;
    }

    /**
     * Returns the relative delivery delay.
     *
     * @return the delay, or empty if none or an absolute time is set
     */
    public Optional<Duration> delay() {
        return routing.delay;
    }

    /**
     * Returns the absolute delivery time.
     *
     * @return the time, or empty if none or a relative delay is set
     */
    public Optional<Instant> deliverAt() {
        return routing.deliverAt;
    }

    /**
     * Returns the time to live.
     *
     * @return the duration, or empty if none or an absolute expiry time is set
     */
    public Optional<Duration> expireAfter() {
        return expiry.after;
    }

    /**
     * Returns the absolute expiry time.
     *
     * @return the time, or empty if none or a time to live is set
     */
    public Optional<Instant> expireAt() {
        return expiry.at;
    }

    /**
     * Returns whether the message can expire.
     *
     * @return true if a time to live or an expiry time is set
     */
    public boolean expires() {
        return expiry.after.isPresent() || expiry.at.isPresent();
    }

    /**
     * Returns the job key and its options.
     *
     * @return empty unless {@link #replacing} or {@link #unlessPending} was called
     */
    public Optional<KeyedJob> job() {
        return job;
    }

    /**
     * Returns the canary lane to which the message is routed.
     *
     * @return the lane, or empty
     */
    public Optional<String> lane() {
        return routing.lane;
    }

    /**
     * Returns the priority.
     *
     * @return 0 or more
     */
    public int priority() {
        return routing.priority;
    }

    /**
     * Returns whether delivery is delayed.
     *
     * @return true if a delay or a delivery time is set
     */
    public boolean isDelayed() {
        return routing.delay.isPresent() || routing.deliverAt.isPresent();
    }

    @Override
    public String toString() {
        return "Message to " + topic + (keys.isEmpty() ? "" : ", keys " + keys);
    }

    private Message with(KeyedJob newJob) {
        return new Message(topic, body, keys, properties, routing, expiry, id, binary, Optional.of(newJob));
    }

    private Message with(Routing newRouting) {
        return new Message(topic, body, keys, properties, newRouting, expiry, id, binary, job);
    }

    private Message with(Expiry newExpiry) {
        return new Message(topic, body, keys, properties, routing, newExpiry, id, binary, job);
    }

    private static String present(String what, String value) {
        if (value.isEmpty()) {
            throw new IllegalArgumentException(what + ": '' (expected: not empty)");
        }
        return value;
    }
}
