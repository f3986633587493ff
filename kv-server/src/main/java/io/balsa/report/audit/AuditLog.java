package io.balsa.report.audit;

import ch.qos.logback.core.AsyncAppenderBase;
import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import io.balsa.base.logging.QuietLog;
import io.balsa.base.logging.ServerLog;
import io.balsa.base.platform.FileModes;
import io.balsa.base.text.FileTarget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes {@link AuditEntry entries} as JSON lines to a file that is rotated by size. The file and the writer thread are
 * created with the first entry. Thread-safe; recording does not wait for the write.
 */
public final class AuditLog implements AutoCloseable {
    private static final QuietLog WARNINGS = new QuietLog(ServerLog.LOG);
    private static final long FILE_BYTES_MAX = 10 << 20;
    private static final int OLD_FILES_MAX = 9;
    /** The queue size, enough for several batches in which every operation is denied. */
    private static final int QUEUE_SIZE = 8_192;
    /** The interval between checks of the file size. */
    private static final int CHECK_MILLIS = 100;

    private static final int CLOSE_MILLIS_MAX = 2_000;

    private final Path file;
    private final String server;
    private final Path dataDirectory;
    private final long fileBytesMax;
    private final AtomicLong dropped = new AtomicLong();
    private @Nullable Queue queue;
    private boolean closed;

    /**
     * Creates a log whose entries name {@code server} as their origin.
     *
     * @param dataDirectory while it is missing, the log creates no directory, so that it can be moved back
     */
    public AuditLog(Path file, String server, Path dataDirectory) {
        this(file, server, dataDirectory, FILE_BYTES_MAX);
    }

    AuditLog(Path file, String server, Path dataDirectory, long fileBytesMax) {
        this.dataDirectory = dataDirectory;
        this.file = file;
        this.server = server;
        this.fileBytesMax = fileBytesMax;
    }

    /** Queues an entry. If the disk cannot keep up, denials are dropped first, and an entry states how many. */
    public void record(AuditEntry entry) {
        Queue opened = queue();
        if (opened != null) {
            opened.doAppend(entry);
        }
    }

    private synchronized @Nullable Queue queue() {
        if (queue == null && !closed) {
            queue = open();
        }
        return closed ? null : queue;
    }

    private Queue open() {
        ContextBase context = new ContextBase();
        RollingFileAppender<AuditEntry> files = new RestrictedFileAppender();
        Path rotated = rotatedFile();
        Path written = rotated == null ? file : rotated;
        files.setFile(written.toString()); // Set first, because the policies read it.
        FixedWindowRollingPolicy names = new FixedWindowRollingPolicy();
        names.setContext(context);
        names.setParent(files);
        names.setFileNamePattern(written + ".%i");
        names.setMinIndex(1);
        names.setMaxIndex(OLD_FILES_MAX);
        names.start();
        SizeBasedTriggeringPolicy<AuditEntry> size = new SizeBasedTriggeringPolicy<>();
        size.setContext(context);
        size.setMaxFileSize(new FileSize(rotated == null ? Long.MAX_VALUE : fileBytesMax));
        size.setCheckIncrement(Duration.buildByMilliseconds(CHECK_MILLIS));
        size.start();
        Lines lines = new Lines();
        lines.setContext(context);
        lines.start();
        files.setContext(context);
        files.setEncoder(lines);
        files.setRollingPolicy(names);
        files.setTriggeringPolicy(size);
        files.start();
        if (!files.isStarted()) {
            WARNINGS.warn(file.toString(), "cannot open the audit log " + file + ", so nothing is audited");
        }
        Queue opened = new Queue();
        opened.setContext(context);
        opened.setName("audit");
        opened.setQueueSize(QUEUE_SIZE);
        opened.setNeverBlock(true);
        opened.setMaxFlushTime(CLOSE_MILLIS_MAX);
        opened.addAppender(files);
        opened.start();
        return opened;
    }

    /** Returns the regular file behind any links, or null for a pipe or device, which rotation would replace. */
    private @Nullable Path rotatedFile() {
        try {
            FileTarget target = FileTarget.of(file);
            return target.kind() == FileTarget.Kind.FILE ? target.path() : null;
        } catch (IOException inaccessible) {
            return null; // The startup check reports this.
        }
    }

    /** Writes the queued entries, waiting at most two seconds, and closes the file. */
    @Override
    public synchronized void close() {
        closed = true;
        if (queue != null) {
            queue.stop();
        }
    }

    /**
     * Creates files that only the server's user and group can read. A log collector can join the group. Reopens the file
     * after another program has moved or deleted it.
     */
    private final class RestrictedFileAppender extends RollingFileAppender<AuditEntry> {
        private @Nullable Object openKey;

        @Override
        protected void subAppend(AuditEntry entry) {
            if (!Objects.equals(openKey, keyOf(getFile()))) {
                try {
                    openFile(getFile());
                } catch (IOException denied) {
                    WARNINGS.warn(
                            getFile(),
                            "cannot reopen the audit log, so its entries go to the moved or deleted file: " + denied);
                }
            }
            super.subAppend(entry);
        }

        private static @Nullable Object keyOf(String name) {
            try {
                return Files.readAttributes(Path.of(name), BasicFileAttributes.class)
                        .fileKey();
            } catch (IOException missing) {
                return null;
            }
        }

        @Override
        public void openFile(String name) throws IOException {
            Path path = Path.of(name).toAbsolutePath();
            if (Files.notExists(path)) {
                if (Files.exists(dataDirectory)) {
                    Files.createDirectories(path.getParent());
                }
                Files.createFile(path, FileModes.initial(path, "rw-r-----"));
            }
            Object key = keyOf(name); // Read first, so that a concurrent rotation causes another reopening.
            super.openFile(name);
            openKey = key;
        }
    }

    private final class Queue extends AsyncAppenderBase<AuditEntry> {
        @Override
        protected boolean isDiscardable(AuditEntry entry) {
            if (entry.isDenied()) {
                dropped.incrementAndGet(); // Called only when the queue is nearly full.
            }
            return entry.isDenied();
        }
    }

    private final class Lines extends EncoderBase<AuditEntry> {
        private static final byte[] NOTHING = new byte[0];

        @Override
        public byte[] encode(AuditEntry entry) {
            long missing = dropped.getAndSet(0);
            String gap = missing == 0
                    ? ""
                    : AuditEntry.ofServer("drop denials", Long.toString(missing))
                                    .toJson(server) + "\n";
            return (gap + entry.toJson(server) + "\n").getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public byte[] headerBytes() {
            return NOTHING;
        }

        @Override
        public byte[] footerBytes() {
            return NOTHING;
        }
    }
}
