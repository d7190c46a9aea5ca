package io.ternmq.cli.client;

import io.ternmq.client.json.JsonObject;
import io.ternmq.client.json.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** A consumer group's configuration: every field that the server returned, plus pending changes. Immutable. */
public final class GroupSettings {

    private static final String NAME = "groupName";
    private static final String RETRIES = "retryMaxTimes";
    private static final String RETRY_POLICY = "groupRetryPolicy";
    private static final String CONSUMING = "consumeEnable";
    private static final String BROADCAST = "consumeBroadcastEnable";
    private static final String ATTRIBUTES = "attributes";
    private static final int DEFAULT_RETRIES = 16;

    private final Map<String, Object> fields;
    private final Map<String, String> attributeChanges;

    private GroupSettings(Map<String, Object> fields, Map<String, String> attributeChanges) {
        this.fields = fields;
        this.attributeChanges = attributeChanges;
    }

    /** Returns the server's defaults for a new group. */
    public static GroupSettings defaults(String group) {
        return new GroupSettings(Map.of(NAME, group), Map.of());
    }

    static GroupSettings of(JsonObject json) {
        return new GroupSettings(json.toMap(), Map.of());
    }

    private JsonObject json() {
        return JsonObject.read(JsonText.line(fields));
    }

    private GroupSettings with(String name, Object value) {
        Map<String, Object> changed = new LinkedHashMap<>(fields);
        changed.put(name, value);
        return new GroupSettings(changed, attributeChanges);
    }

    /** Returns the maximum number of redeliveries of a failed message. */
    public long retries() {
        return json().number(RETRIES, DEFAULT_RETRIES);
    }

    public GroupSettings withRetries(int count) {
        return with(RETRIES, count);
    }

    /** Returns false while the group is paused. */
    public boolean isConsuming() {
        return Boolean.parseBoolean(json().text(CONSUMING, "true"));
    }

    public GroupSettings withConsuming(boolean consuming) {
        return with(CONSUMING, consuming);
    }

    /** Returns whether RocketMQ's broadcast mode is allowed. */
    public boolean mayBroadcast() {
        return Boolean.parseBoolean(json().text(BROADCAST, "true"));
    }

    public GroupSettings withBroadcast(boolean allowed) {
        return with(BROADCAST, allowed);
    }

    public RetryDelays retryDelays() {
        return RetryDelays.of(json().object(RETRY_POLICY));
    }

    public GroupSettings withRetryDelays(RetryDelays delays) {
        return with(RETRY_POLICY, delays.toMap());
    }

    /** Returns a rate limit per second; 0 if unlimited. */
    public long rate(GroupLimit limit) {
        return Long.parseLong(json().object(ATTRIBUTES).text(limit.attribute(), "0"));
    }

    /** Returns a copy with a new rate limit; 0 removes the limit. */
    public GroupSettings withRate(GroupLimit limit, long perSecond) {
        Map<String, String> attributes = new TreeMap<>();
        JsonObject now = json().object(ATTRIBUTES);
        now.names().forEach(name -> attributes.put(name, now.text(name, "")));
        Map<String, String> changes = new TreeMap<>(attributeChanges);
        if (perSecond > 0) {
            attributes.put(limit.attribute(), Long.toString(perSecond));
            changes.put("+" + limit.attribute(), Long.toString(perSecond));
        } else if (attributes.remove(limit.attribute()) != null) {
            changes.put("-" + limit.attribute(), "");
        }
        return new GroupSettings(with(ATTRIBUTES, attributes).fields, changes);
    }

    /** Returns the request body, which lists only the changed attributes. */
    byte[] toBody() {
        Map<String, Object> request = new LinkedHashMap<>(fields);
        request.put(ATTRIBUTES, attributeChanges);
        return JsonText.line(request).getBytes(StandardCharsets.UTF_8);
    }
}
