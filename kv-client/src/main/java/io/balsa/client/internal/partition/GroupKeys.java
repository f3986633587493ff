package io.balsa.client.internal.partition;

import io.balsa.client.Key;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Utf8;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** The names of the keys and locks of one group of workers. */
public record GroupKeys(String group) {
    /** The prefix of all groups. */
    public static final String ROOT = "partitions/";

    private static final int NAME_BYTES_MAX = 200;
    private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,8}");

    /** Throws IllegalArgumentException if no group can have this name. */
    public GroupKeys {
        checkName(group, "the group's name");
        if (group.contains("/")) {
            throw new IllegalArgumentException("the group's name must not contain a slash: " + OneLine.of(group));
        }
    }

    static void checkName(String name, String subject) {
        int bytes = Utf8.encode(Objects.requireNonNull(name, "name is null"), "name").length;
        if (bytes == 0 || bytes > NAME_BYTES_MAX) {
            throw new IllegalArgumentException(subject + " must have 1 to " + NAME_BYTES_MAX + " bytes, not " + bytes);
        }
    }

    public String lockPrefix() {
        return ROOT + group + "/";
    }

    public String lock(int partition) {
        return lockPrefix() + partition;
    }

    /** Returns the partition that a lock protects, which is empty for any other lock. */
    public OptionalInt partition(String lock) {
        String rest =
                lock.startsWith(lockPrefix()) ? lock.substring(lockPrefix().length()) : "";
        return NUMBER.matcher(rest).matches() ? OptionalInt.of(Integer.parseInt(rest)) : OptionalInt.empty();
    }

    /** Returns the prefix of all keys of the recipe. It leaves the names of the locks free for an application's keys. */
    public String keyPrefix() {
        return lockPrefix() + "group/";
    }

    public Key assignment() {
        return Key.of(keyPrefix() + "assignment");
    }

    public String member(String name) {
        return keyPrefix() + "members/" + name;
    }

    public String drained(String name) {
        return keyPrefix() + "drained/" + name;
    }

    @Override
    public String toString() {
        return "partitions " + OneLine.of(group);
    }
}
