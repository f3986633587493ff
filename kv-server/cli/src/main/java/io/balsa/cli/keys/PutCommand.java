package io.balsa.cli.keys;

import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.DurationConverter;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.FenceOptions;
import io.balsa.cli.support.LeaseIdConverter;
import io.balsa.cli.support.StandardStreams;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Key;
import io.balsa.client.PutResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code balsa put}. */
@Command(
        name = "put",
        mixinStandardHelpOptions = true,
        description = "Set a key to a value.",
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa put greeting hello",
            "  balsa put picture --file picture.png",
            "  date | balsa put now -",
            "  balsa put -- note --draft--",
            "  balsa put greeting hi --if-revision 57",
            "  balsa put session/7 ada --ttl 30m"
        })
public final class PutCommand extends ClusterCommand {

    @ParentCommand
    private @Nullable StandardStreams streams;

    @Parameters(index = "0", paramLabel = "KEY", description = "Key to write.")
    private String key = "";

    @Parameters(
            index = "1",
            paramLabel = "VALUE",
            arity = "0..1",
            description = "Value to write. If omitted or -, the value is read from standard input.")
    private @Nullable String value;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Read the value from a file, or from standard input if FILE is -.")
    private @Nullable String file;

    @Mixin
    private final FenceOptions fence = new FenceOptions();

    @ArgGroup(exclusive = true)
    private Condition condition = new Condition();

    @ArgGroup(exclusive = true)
    private Expiry expiry = new Expiry();

    @Option(
            names = "--exactly-once",
            description =
                    "Retries are safe by default. This option adds a random Idempotency-Key if no write session can be started.")
    private boolean exactlyOnce;

    static final class Condition {
        @Option(names = "--if-revision", paramLabel = "N", description = "Write only if the key's modRevision is N.")
        private @Nullable Long revision;

        @Option(names = "--create-only", description = "Write only if the key does not exist.")
        private boolean createOnly;

        @Option(names = "--update-only", description = "Write only if the key exists.")
        private boolean updateOnly;
    }

    /** The options that make the key expire. */
    static final class Expiry {
        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                description =
                        "Time to live, such as 30s, 15m or 24h. The key expires after this time unless it is written again.")
        private @Nullable Duration ttl;

        @Option(
                names = "--lease",
                converter = LeaseIdConverter.class,
                paramLabel = "ID",
                description = "Attach the key to this lease (see 'balsa lease'). Exits"
                        + " with 1 if the lease has expired or does not exist.")
        private @Nullable Long lease;

        @Option(
                names = "--keep-lease",
                description = "Keep the key's lease or TTL, without renewing it. Fails if the key does not exist.")
        private boolean keepLease;

        /** Returns the ID of the lease that the options attach the key to, or 0 if there is none. */
        private long lease(PutResult written) {
            return lease != null ? lease : ttl != null ? written.modRevision() : 0;
        }
    }

    @Override
    public Integer call() throws IOException {
        byte[] bytes = readValue();
        PutResult result;
        try (BalsaClient client = options.open()) {
            result = put(client, Key.of(key), bytes);
        }
        print((result.created() ? "created" : "updated") + " at revision " + result.modRevision(), json -> {
            json.writeStringProperty("key", key);
            json.writeBooleanProperty("created", result.created());
            json.writeNumberProperty("version", result.version());
            json.writeNumberProperty("createRevision", result.createRevision());
            json.writeNumberProperty("modRevision", result.modRevision());
            if (expiry.lease(result) != 0) {
                json.writeNumberProperty("lease", expiry.lease(result));
            }
        });
        return ExitCodes.OK;
    }

    private PutResult put(BalsaClient client, Key to, byte[] value) {
        CallOption[] call = callOptions();
        if (condition.revision != null) {
            if (condition.revision < 1) {
                throw new IllegalArgumentException(
                        "--if-revision must be at least 1; use --create-only to require that the key does not exist");
            }
            return client.compareAndSet(to, value, condition.revision, call);
        }
        if (condition.createOnly) {
            if (expiry.keepLease) {
                throw new IllegalArgumentException("--keep-lease requires an existing key; remove --create-only");
            }
            return client.create(to, value, call);
        }
        return condition.updateOnly ? client.update(to, value, call) : client.put(to, value, call);
    }

    private CallOption[] callOptions() {
        List<CallOption> call = new ArrayList<>(fence.options());
        if (exactlyOnce) {
            call.add(CallOption.exactlyOnce());
        }
        if (expiry.ttl != null) {
            call.add(CallOption.ttl(expiry.ttl));
        }
        if (expiry.lease != null) {
            call.add(CallOption.lease(expiry.lease));
        }
        if (expiry.keepLease) {
            call.add(CallOption.keepLease());
        }
        return call.toArray(CallOption[]::new);
    }

    private byte[] readValue() throws IOException {
        if (file != null) {
            if (value != null) {
                throw new IllegalArgumentException("specify either a value or --file, not both");
            }
            if (!file.equals("-")) {
                return Input.file(file);
            }
        }
        if (value != null && !value.equals("-")) {
            return value.getBytes(StandardCharsets.UTF_8);
        }
        return Input.standard(Objects.requireNonNull(streams), err(), "value");
    }
}
