package io.balsa.kv.machine;

import io.balsa.kv.Command;
import io.balsa.kv.Outcome;
import io.balsa.kv.WriteId;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The reference model of write sessions, without the limit on large outcomes. */
final class ModelSessions {
    private record Last(
            long index, Command.Sequenced write, @Nullable String user, Outcome outcome) {}

    /** The log index of the command that is being applied. */
    long index;

    private final Map<UUID, Last> sessions = new HashMap<>();
    private final Map<String, Long> evictionMarks = new HashMap<>();
    private final int sessionsMax;

    ModelSessions(int sessionsMax) {
        this.sessionsMax = sessionsMax;
    }

    Outcome apply(Command.Sequenced write, @Nullable String user, long revision, Supplier<Outcome> application) {
        WriteId id = write.id();
        Last last = sessions.get(id.session());
        if (last != null && last.write().equals(write) && Objects.equals(last.user(), user)) {
            return last.outcome();
        }
        if (last == null
                ? id.since() < evictionMarks.getOrDefault(group(id), 0L)
                : id.sequence() <= last.write().id().sequence()) {
            return new Outcome.Forgotten(revision);
        }
        Outcome outcome = application.get();
        sessions.put(id.session(), new Last(index, write, user, outcome));
        if (sessions.size() > sessionsMax) {
            Last oldest = Collections.min(sessions.values(), Comparator.comparingLong(Last::index));
            sessions.remove(oldest.write().id().session());
            evictionMarks.put(group(oldest.write().id()), oldest.index());
        }
        return outcome;
    }

    private static String group(WriteId id) {
        return id.session().toString().substring(0, 4);
    }
}
