package io.balsa.tools.faults;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * A bug that a scenario must detect. The patched sources are compiled to classes that precede the jar on the class
 * path.
 */
public enum PlantedBug {
    /** Acknowledges writes that are only in the page cache. */
    NO_FLUSH(
            "commits are not flushed",
            new Patch(
                    "storage/lmdb/Environments.java",
                    ".flags(flags)\n",
                    ".flags(EnvFlags.MDB_NOTLS, EnvFlags.MDB_NOSYNC)\n"),
            new Patch("storage/log/WriteAheadLog.java", "file.force(false);", "")),
    IGNORES_FAILED_COMMIT(
            "a failed commit is ignored", IgnoredFailures.COMMIT, IgnoredFailures.APPEND, IgnoredFailures.CHECKPOINT),
    /** Affects only the log; checkpoints still wait for disk space. */
    IGNORES_FULL_DISK(
            "a full disk is not detected, and a failed commit is ignored",
            new Patch("storage/DiskSpace.java", "spaceAlarm = mapAlarm", "SpaceAlarm ignored = mapAlarm"),
            IgnoredFailures.COMMIT,
            IgnoredFailures.APPEND),
    /** Serves linearizable reads as stale reads. */
    LOCAL_READS(
            "reads skip the quorum check",
            new Patch(
                    "node/loop/RaftLoop.java", "reads.add(query, consistency,", "reads.add(query, Consistency.STALE,")),
    /** Serves corrupt values, even when its state hash differs from that of the majority. */
    NO_CHECKSUMS(
            "checksums and state hashes are not verified",
            new Patch("storage/state/Segment.java", "if (bytes.getInt(at) != checksum) {", "if (false) {"),
            new Patch(
                    "node/loop/RaftLoop.java",
                    "Divergence own = raft.digests().ownDivergence();",
                    "Divergence own = null;")),
    /** Causes lost updates in transactions with several conditions. */
    LAST_CONDITION(
            "a transaction checks only its last condition",
            new Patch("kv/machine/Transactions.java", "succeeded &= holds(", "succeeded = holds("));

    /** Patches that suppress storage failures. */
    private static final class IgnoredFailures {
        static final Patch COMMIT = new Patch(
                "storage/log/LogTree.java",
                "throw Environments.failed(codec.file(), \"the commit of \" + added.size() + \" entries\", failure);",
                "");
        static final Patch APPEND = new Patch(
                "storage/log/WriteAheadLog.java",
                "throw failed(path, \"the append of \" + more.size() + \" entries\", failure);",
                "");
        /**
         * Retries a failed checkpoint forever. Treating it as successful would lose records and expose the bug too
         * early.
         */
        static final Patch CHECKPOINT = new Patch(
                "storage/state/Checkpointer.java", "if (Environments.isFull(layout.file(), failure)) {", "if (true) {");
    }

    private static final Path SOURCES = Path.of("src/main/java/io/balsa");

    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
    private final List<Patch> patches;

    /** Replaces a snippet that must occur exactly once in the file. */
    public record Patch(String file, String snippet, String replacement) {}

    PlantedBug(String description, Patch... patches) {
        this.description = description;
        this.patches = List.of(patches);
    }

    public String description() {
        return description;
    }

    public List<Patch> patches() {
        return patches;
    }

    /**
     * Compiles the patched classes into {@code directory}.
     *
     * @param classPath the server's class path
     * @throws AssertionError if a patch does not apply or compile
     */
    public void compile(String classPath, Path directory) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IOException("the controls need a JDK, this is " + System.getProperty("java.home"));
        }
        List<JavaFileObject> units = new ArrayList<>();
        for (Patch patch : patches) {
            String source = Files.readString(SOURCES.resolve(patch.file()));
            int at = source.indexOf(patch.snippet());
            if (at < 0 || source.indexOf(patch.snippet(), at + 1) >= 0) {
                throw new AssertionError("'" + description + "' patches a snippet that is not in " + patch.file()
                        + " exactly once; update the patch to match the source:\n" + patch.snippet());
            }
            units.add(new Source(patch.file(), source.replace(patch.snippet(), patch.replacement())));
        }
        List<String> options = List.of(
                "--release", "25", "-proc:none", "-nowarn", "-classpath", classPath, "-d", directory.toString());
        StringWriter diagnostics = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            if (!compiler.getTask(diagnostics, files, null, options, null, units)
                    .call()) {
                throw new AssertionError("'" + description + "' does not compile:\n" + diagnostics);
            }
        }
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String source;

        Source(String file, String source) {
            super(URI.create("string:///io/balsa/" + file), Kind.SOURCE);
            this.source = source;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return source;
        }
    }
}
