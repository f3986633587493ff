package io.balsa.cli.partition;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.Page;
import io.balsa.client.internal.partition.Group;
import io.balsa.client.internal.partition.GroupKeys;
import io.balsa.client.internal.support.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds and reads groups of workers. */
final class Groups {
    private static final int PAGE_SIZE = 100;
    private static final Key END = after(Key.of(GroupKeys.ROOT).bytes());

    private Groups() {}

    static Group read(BalsaClient client, GroupKeys keys, CallOption... options) {
        return Group.of(
                keys, client.list(ListQuery.prefix(keys.keyPrefix()), options).toList());
    }

    static boolean exists(Group group) {
        return group.partitions() > 0 || !group.drained().isEmpty();
    }

    /** Returns the folders that may be groups. Reads at most one page of each, because applications keep their own keys there. */
    static List<GroupKeys> candidates(BalsaClient client) {
        Set<GroupKeys> found = new LinkedHashSet<>();
        Key start = Key.of(GroupKeys.ROOT);
        while (true) {
            Page page =
                    client.listPage(ListQuery.range(start, END).withoutValues().withPageSize(PAGE_SIZE));
            for (KeyValue item : page.items()) {
                folderOf(item.key()).flatMap(Groups::groupIn).ifPresent(found::add);
            }
            if (!page.more()) {
                return List.copyOf(found);
            }
            Key last = page.items().getLast().key();
            start = folderOf(last).map(Groups::after).orElse(last);
        }
    }

    /** Returns the key up to and including its first slash after the root. */
    private static Optional<byte[]> folderOf(Key key) {
        byte[] bytes = key.bytes();
        int slash = new String(bytes, StandardCharsets.ISO_8859_1).indexOf('/', GroupKeys.ROOT.length());
        return slash < 0 ? Optional.empty() : Optional.of(Arrays.copyOf(bytes, slash + 1));
    }

    private static Optional<GroupKeys> groupIn(byte[] folder) {
        byte[] name = Arrays.copyOfRange(folder, GroupKeys.ROOT.length(), folder.length - 1);
        return Utf8.isValid(name) ? named(new String(name, StandardCharsets.UTF_8)) : Optional.empty();
    }

    /** Returns the group of a partition's lock, which is empty for any other lock. */
    static Optional<GroupKeys> ofLock(String lock) {
        return folderOf(Key.of(lock))
                .flatMap(Groups::groupIn)
                .filter(keys -> keys.partition(lock).isPresent());
    }

    private static Optional<GroupKeys> named(String name) {
        try {
            return Optional.of(new GroupKeys(name));
        } catch (IllegalArgumentException noGroup) {
            return Optional.empty();
        }
    }

    /** Returns the first key after all those in a folder. */
    private static Key after(byte[] folder) {
        byte[] next = folder.clone();
        next[next.length - 1]++;
        return Key.of(next);
    }
}
