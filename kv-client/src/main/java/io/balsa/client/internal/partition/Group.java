package io.balsa.client.internal.partition;

import io.balsa.client.KeyValue;
import io.balsa.client.internal.protocol.JsonFields;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the keys of a group show at one revision.
 *
 * @param members the registered workers, by name
 * @param drained the names that an operator has drained, which need not be registered
 * @param assignment null if its key is absent or malformed. It may lag behind the other components
 * @param assignmentRevision the {@code modRevision} of that key, or 0 if it is absent
 */
public record Group(
        SortedMap<String, Member> members,
        SortedSet<String> drained,
        @Nullable Assignment assignment,
        long assignmentRevision) {

    /**
     * A registered worker.
     *
     * @param lease the lease of its registration, which is greater for a later one
     * @param partitions the number of partitions that it expects
     * @param instance a random ID, which distinguishes two workers with one name
     */
    public record Member(String name, long lease, int partitions, String instance, boolean isLeaving) {
        static byte[] value(int partitions, String instance, boolean isLeaving) {
            String json = "{\"partitions\":" + partitions + ",\"instance\":\"" + instance + "\",\"leaving\":";
            return (json + isLeaving + "}").getBytes(StandardCharsets.US_ASCII);
        }
    }

    /** Only an active worker is assigned partitions. */
    public enum State {
        ACTIVE,
        DRAINED,
        /** It is closing, and waits for its tasks. */
        LEAVING,
        /** It expects another number of partitions. */
        REJECTED
    }

    /** Reads the entries with {@link GroupKeys#keyPrefix}, and ignores any that the recipe cannot have written. */
    public static Group of(GroupKeys keys, Collection<KeyValue> entries) {
        SortedMap<String, Member> members = new TreeMap<>();
        SortedSet<String> drained = new TreeSet<>();
        Assignment assignment = null;
        long assignmentRevision = 0;
        for (KeyValue entry : entries) {
            String key = Optional.ofNullable(entry.key().text()).orElse("");
            try {
                if (key.startsWith(keys.drained(""))) {
                    drained.add(key.substring(keys.drained("").length()));
                } else if (key.startsWith(keys.member("")) && entry.lease() != 0) {
                    Member member = member(key.substring(keys.member("").length()), entry);
                    members.put(member.name, member);
                } else if (entry.key().equals(keys.assignment())) {
                    assignmentRevision = entry.modRevision();
                    assignment = Assignment.parse(entry.valueBytes());
                }
            } catch (IOException malformed) {
                // A worker replaces a malformed assignment.
            }
        }
        return new Group(members, drained, assignment, assignmentRevision);
    }

    private static Member member(String name, KeyValue entry) throws IOException {
        JsonFields fields = JsonFields.of(entry.valueBytes());
        long partitions = fields.number("partitions");
        if (!Assignment.isValidCount(partitions)) {
            throw new IOException("invalid number of partitions: " + partitions);
        }
        return new Member(name, entry.lease(), (int) partitions, fields.text("instance"), fields.flag("leaving"));
    }

    /** Returns the number of partitions, which the oldest worker decides until it is stored. It is 0 without either. */
    public int partitions() {
        return assignment != null
                ? assignment.partitions()
                : oldest().map(Member::partitions).orElse(0);
    }

    Optional<Member> oldest() {
        return members.values().stream().min(Comparator.comparingLong(Member::lease));
    }

    public State state(Member member) {
        if (member.partitions != partitions()) {
            return State.REJECTED;
        }
        if (member.isLeaving) {
            return State.LEAVING;
        }
        return drained.contains(member.name) ? State.DRAINED : State.ACTIVE;
    }

    /** Returns the assignment that the registered workers should have. There must be one. */
    Assignment rebalanced() {
        return (assignment == null ? new Assignment(partitions()) : assignment)
                .rebalance(members.values().stream()
                        .filter(member -> state(member) == State.ACTIVE)
                        .map(Member::name)
                        .toList());
    }
}
