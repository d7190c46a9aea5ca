package io.ternmq.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.segment.Segment;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks retention: it deletes nothing within the time and size limits, and keeps at most one segment beyond them. */
final class RetentionChecker {
    private final LogFixture fixture;
    private final TreeMap<Long, Long> times = new TreeMap<>();

    RetentionChecker(LogFixture fixture) {
        this.fixture = fixture;
    }

    void appended(long position) {
        times.put(position, fixture.log.lastTimeMs());
    }

    /** Forgets the records at or after the end of the recovered log. */
    void opened() {
        times.tailMap(fixture.log.endPosition(), true).clear();
    }

    /** Checks the start position that retention chose. */
    void checkCut(long cut, long nowMs) {
        LogSettings.RetentionPolicy retentionPolicy = fixture.settings.retention();
        Long segment = segments().floor(cut);
        assertThat(segment).as("a segment begins at the cut").isEqualTo(cut);
        Map.Entry<Long, Long> lastCut = times.lowerEntry(cut);
        long lastCutSegment = segments().lower(cut);
        boolean isBeyond = fixture.log.endPosition() - lastCutSegment > retentionPolicy.bytesMax();
        boolean isOld = lastCut != null && lastCut.getValue() < nowMs - retentionPolicy.ageMs();
        assertThat(isBeyond || isOld)
                .as("what goes before %d is too much (%s) or too old (%s)", cut, isBeyond, isOld)
                .isTrue();
    }

    /** @param limit the position that two checkpoints cover */
    void checkRest(long begin, long limit, long nowMs) {
        LogSettings.RetentionPolicy retentionPolicy = fixture.settings.retention();
        Long second = segments().higher(begin);
        if (second == null || second > limit) {
            return;
        }
        assertThat(fixture.log.endPosition() - begin)
                .as("bytes that stay")
                .isLessThanOrEqualTo(retentionPolicy.bytesMax());
        Map.Entry<Long, Long> firstOfSecond = times.ceilingEntry(second);
        if (firstOfSecond != null) {
            assertThat(firstOfSecond.getValue())
                    .as("time of the second segment that stays")
                    .isGreaterThanOrEqualTo(nowMs - retentionPolicy.ageMs());
        }
    }

    private NavigableSet<Long> segments() {
        NavigableSet<Long> found = new TreeSet<>();
        for (String path : fixture.disk.paths()) {
            if (path.startsWith("log/") && path.endsWith(".log")) {
                found.add(Segment.begin(path.substring("log/".length())));
            }
        }
        return found;
    }
}
