package io.balsa.cli.support;

import io.balsa.client.BalsaClient;
import io.balsa.client.RevisionView;
import java.io.PrintWriter;
import java.time.ZonedDateTime;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;

/** A revision on the command line: a number, {@code now}, or the time at which it was current. */
public final class Revision {
    public static final Revision NOW = new Revision(-1, null);

    /** Completes the description of an option that takes a revision. */
    public static final String TIME_HELP = " Also accepts a time: 2026-12-26T14:00, 14:00 (today) or 15m (ago).";

    private final long number;
    private final @Nullable ZonedDateTime time;

    private Revision(long number, @Nullable ZonedDateTime time) {
        this.number = number;
        this.time = time;
    }

    /** Returns the view of this revision. For a time, tells {@code err} which revision and time zone were chosen. */
    public RevisionView view(BalsaClient client, PrintWriter err) {
        if (time == null) {
            return number < 0 ? client.history().pin() : client.at(number);
        }
        RevisionView view = client.history().at(time.toInstant());
        err.println("balsa: using revision " + view.revision() + ", which was current at " + Times.format(time)
                + " (time zone " + time.getZone().getId().replaceFirst("^Z$", "UTC") + ")");
        return view;
    }

    public static final class Converter implements ITypeConverter<Revision> {
        @Override
        public Revision convert(String text) {
            if (text.equals("now")) {
                return NOW;
            }
            // The dashboard groups digits with commas.
            if (text.matches("[0-9]{1,18}|[0-9]{1,3}(,[0-9]{3}){1,5}")) {
                return new Revision(Long.parseLong(text.replace(",", "")), null);
            }
            return new Revision(-1, Times.convert(text, "a revision such as 57, 'now', or a time"));
        }
    }
}
