package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.support.OutputArgument;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.log.CommitObserver;
import io.balsa.storage.log.LmdbLog;
import io.balsa.storage.state.BufferedState;
import io.balsa.storage.state.CheckpointObserver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A new file or directory is one that a power cut leaves: its directory is flushed before a server acknowledges anything, as {@code
 * strace} sees it. To flush the file alone does not keep its name.
 */
@Tag("extended")
final class DirectorySyncTest {
    private static final long MAP_BYTES = 1L << 30;
    private static final String READY = "ready";
    private static final Pattern MADE =
            Pattern.compile("(?:mkdir|rename)\\((?:\"(.*)\", )?\"(.*?)\"(?:, \\d+)?\\) += 0");
    private static final Pattern OPENED = Pattern.compile("openat\\(.*\"(.*)\", (\\S+?)(?:, \\d+)?\\) = (\\d+)");
    private static final Pattern FLUSHED = Pattern.compile("f(?:data)?sync\\((\\d+)\\) += 0");

    /** Nothing rests on locks, drafts, the libraries that are unpacked anew at each start. */
    private static final Pattern PASSING = Pattern.compile(".*(/lock(\\.mdb)?|\\.new|\\.draft|/native(/.*)?)");

    @TempDir
    Path parent;

    @Test
    void dataDirectoriesAreFsyncedAtFirstStartAndAfterQuarantiningACorruptStore() throws Exception {
        Path directory = parent.resolve("on/the/way");
        List<String> calls = Strace.of(
                parent.resolve("traces"),
                "mkdir,rename,openat,fsync,fdatasync,write",
                Starts.class,
                List.of(directory.toString()),
                READY);
        List<Set<String>> unflushed = unflushed(
                calls, parent + "/on", parent + "/on/the/way/log/tail", parent + "/on/the/way/state/data.mdb");
        assertThat(unflushed).as("what a power cut may take, at each start").containsExactly(Set.of(), Set.of());
    }

    /** The new names whose directories are not flushed, each time that the program is ready. */
    private List<Set<String>> unflushed(List<String> calls, String... created) {
        List<Set<String>> result = new ArrayList<>();
        Set<String> known = new TreeSet<>();
        Set<String> unflushed = new TreeSet<>();
        Map<String, String> open = new HashMap<>();
        for (String call : calls) {
            Matcher made = MADE.matcher(call);
            Matcher opened = OPENED.matcher(call);
            Matcher flushed = FLUSHED.matcher(call);
            if (made.find()) {
                String before = made.group(1) + "/";
                known.removeIf(name -> name.startsWith(before)); // What was in it went along.
                note(made.group(2), known, unflushed);
            } else if (opened.find()) {
                open.put(opened.group(3), opened.group(1));
                if (opened.group(2).contains("O_CREAT") && !known.contains(opened.group(1))) {
                    note(opened.group(1), known, unflushed);
                    if (opened.group(1).endsWith("/way/state/data.mdb")) {
                        unflushed.add(opened.group(1) + "/contents"); // An empty one would count as lost.
                    }
                }
            } else if (flushed.find()) {
                Path names = Path.of(open.getOrDefault(flushed.group(1), "/"));
                unflushed.removeIf(name -> names.equals(Path.of(name).getParent()));
            } else if (call.contains('"' + READY + '"')) {
                result.add(new TreeSet<>(unflushed));
            }
        }
        assertThat(known).contains(created);
        return result;
    }

    private void note(String name, Set<String> known, Set<String> unflushed) {
        if (name.startsWith(parent + "/on") && !PASSING.matcher(name).matches()) {
            known.add(name);
            unflushed.add(name);
        }
    }

    /** The program that is traced: a first start, and one on the empty store that stands in for one that was set aside. */
    static final class Starts {
        private Starts() {}

        public static void main(String[] args) throws IOException {
            NodeId node = new NodeId(1);
            try (DataDirectory directory = DataDirectory.open(Path.of(args[0]), "kon-tiki", node)) {
                start(directory);
                directory.recordVoters(Membership.of(node, new NodeId(2), new NodeId(3)));
                directory.quarantine("damaged", Instant.now());
                start(directory);
            }
        }

        private static void start(DataDirectory directory) {
            try (LmdbLog log = LmdbLog.open(directory, MAP_BYTES, CommitObserver.NONE);
                    BufferedState state = BufferedState.open(directory, MAP_BYTES, 1 << 20, CheckpointObserver.NONE)) {
                assertThat(log.last().index()).isEqualTo(state.lastApplied());
                System.out.write(READY.getBytes(StandardCharsets.UTF_8), 0, READY.length());
                System.out.flush();
            }
        }
    }

    @Test
    void backupsAndExportsAreSyncedWithTheirDirectory() throws Exception {
        Path file = Files.createDirectory(parent.resolve("on")).resolve("backup");
        List<String> calls = Strace.of(
                parent.resolve("traces"),
                "mkdir,rename,openat,fsync,fdatasync,write",
                WritesFile.class,
                List.of(file.toString()),
                READY);

        assertThat(unflushed(calls, file.toString())).containsExactly(Set.of());
    }

    @Test
    @Tag("slow")
    void shrunkFilesAreSyncedWithTheirDirectories() throws Exception {
        Path data = parent.resolve("on");
        try (Store store = Store.openNew(data, "kon-tiki", new NodeId(1))) {
            store.state().put(new byte[1], new byte[1]);
            store.state().applied(1);
        }
        List<String> calls = Strace.of(
                parent.resolve("traces"),
                "mkdir,rename,openat,fsync,fdatasync,write",
                Shrinks.class,
                List.of(data.toString()),
                READY);
        assertThat(calls)
                .filteredOn(call -> call.startsWith("rename") && call.contains("data.mdb"))
                .hasSize(2);
        assertThat(unflushed(calls, data + "/log/data.mdb", data + "/state/data.mdb"))
                .containsExactly(Set.of());
    }

    static final class Shrinks {
        private Shrinks() {}

        public static void main(String[] args) throws IOException {
            Shrink.run(Path.of(args[0]));
            System.out.print(READY);
            System.out.flush();
        }
    }

    static final class WritesFile {
        private WritesFile() {}

        public static void main(String[] args) throws Exception {
            new OutputArgument(Path.of(args[0]), "backup", false).write(System.out, (out, part) -> {
                out.write(1);
                return 1;
            });
            System.out.print(READY);
            System.out.flush();
        }
    }
}
