package io.ternmq.admin.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How a group shares its consumers among the values of a header, which are its fair keys. Immutable. */
public final class FairPolicy {
    /** The group attribute that names the header. The others are those of {@link FairSetting}. */
    public static final String HEADER = FairSetting.PREFIX + "header";

    public static final int HEADER_LENGTH_MAX = 64;
    public static final int KEY_LENGTH_MAX = 128;

    private static final int HASH_BYTES = 16;

    private final String header;
    private final KeyRule defaultRule;
    private final Map<String, KeyRule> keyRules;
    private final boolean hasLimits;

    private FairPolicy(String header, KeyRule defaultRule, Map<String, KeyRule> keyRules) {
        this.header = header;
        this.defaultRule = defaultRule;
        this.keyRules = keyRules;
        this.hasLimits = defaultRule.isLimited() || keyRules.values().stream().anyMatch(KeyRule::isLimited);
    }

    /**
     * Parses a group's attributes, which {@link FairAttributes} validated before they were stored. That takes time for
     * each rule, so keep the result while the attributes are the same.
     *
     * @return null if the group is not fair
     */
    public static @Nullable FairPolicy of(Map<String, String> attributes) {
        String header = attributes.get(HEADER);
        if (header == null || header.isEmpty() || header.length() > HEADER_LENGTH_MAX) {
            return null;
        }
        KeyRule defaultRule = FairSetting.RATE.apply(
                FairSetting.CONCURRENCY.apply(KeyRule.DEFAULT, attributes.get(FairSetting.CONCURRENCY.attribute())),
                attributes.get(FairSetting.RATE.attribute()));
        Map<String, KeyRule> keyRules = new HashMap<>();
        attributes.forEach((name, value) -> {
            FairSetting setting = FairSetting.ofKeyAttribute(name);
            if (setting != null) {
                String key = setting.keyIn(name);
                keyRules.put(key, setting.apply(keyRules.getOrDefault(key, defaultRule), value));
            }
        });
        return new FairPolicy(header, defaultRule, keyRules);
    }

    /**
     * Returns the fair key of a message. A value above {@link #KEY_LENGTH_MAX} characters keeps its start and ends in a
     * hash. That hash is cryptographic, so that a sender cannot choose a value that uses up another key's limits.
     *
     * @param headerValue null if the message lacks the header; such messages share the empty key
     */
    public static String keyOf(@Nullable String headerValue) {
        if (headerValue == null || headerValue.length() <= KEY_LENGTH_MAX) {
            return headerValue == null ? "" : headerValue;
        }
        int end = KEY_LENGTH_MAX - 2 * HASH_BYTES - 1;
        end -= Character.isHighSurrogate(headerValue.charAt(end - 1)) ? 1 : 0;
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(headerValue.getBytes(UTF_8));
            return headerValue.substring(0, end) + '~' + HexFormat.of().formatHex(hash, 0, HASH_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Returns whether a group's attributes give any key a rate limit. It is cheaper than {@link #of}. */
    public static boolean hasRates(Map<String, String> attributes) {
        return rulesOf(FairSetting.RATE, attributes).anyMatch(KeyRule::isLimited);
    }

    /** Returns whether any key has a concurrency limit. */
    public static boolean limitsConcurrency(Map<String, String> attributes) {
        return rulesOf(FairSetting.CONCURRENCY, attributes).anyMatch(rule -> rule.concurrency() > 0);
    }

    private static Stream<KeyRule> rulesOf(FairSetting setting, Map<String, String> attributes) {
        return attributes.entrySet().stream()
                .filter(attribute -> attribute.getKey().startsWith(setting.attribute()))
                .map(attribute -> setting.apply(KeyRule.DEFAULT, attribute.getValue()));
    }

    public String header() {
        return header;
    }

    /** @param key a result of {@link #keyOf} */
    public KeyRule rule(String key) {
        return keyRules.getOrDefault(key, defaultRule);
    }

    /** Returns the rule of the keys that have no settings of their own. */
    public KeyRule defaultRule() {
        return defaultRule;
    }

    /** Returns the rules of the keys that have settings of their own. */
    public Map<String, KeyRule> keyRules() {
        return Collections.unmodifiableMap(keyRules);
    }

    /** Returns whether any key has a limit on its concurrency or its rate. */
    public boolean hasLimits() {
        return hasLimits;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FairPolicy policy
                && header.equals(policy.header)
                && defaultRule.equals(policy.defaultRule)
                && keyRules.equals(policy.keyRules);
    }

    @Override
    public int hashCode() {
        return Objects.hash(header, defaultRule, keyRules);
    }

    @Override
    public String toString() {
        return "fair by " + header + ", " + defaultRule + ", " + keyRules.size() + " key rules";
    }
}
