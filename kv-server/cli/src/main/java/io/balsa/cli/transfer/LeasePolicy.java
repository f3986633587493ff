package io.balsa.cli.transfer;

import io.balsa.cli.support.DurationConverter;
import io.balsa.client.CallOption;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * How to import keys that had a lease. The lease itself cannot be imported, because its holder would not renew it.
 *
 * @param ttl the new time to live, or null if the keys are skipped or become permanent
 */
record LeasePolicy(boolean skip, @Nullable Duration ttl) {
    static final LeasePolicy SKIP = new LeasePolicy(true, null);

    boolean expires(Entry entry) {
        return entry.leased() && ttl != null;
    }

    List<CallOption> putOptions(Entry entry) {
        return entry.leased() && ttl != null ? List.of(CallOption.ttl(ttl)) : List.of();
    }

    /** Parses {@code skip}, {@code permanent} or a TTL. */
    static final class Converter implements ITypeConverter<LeasePolicy> {
        @Override
        public LeasePolicy convert(String text) {
            if (text.equals("skip") || text.equals("permanent")) {
                return new LeasePolicy(text.equals("skip"), null);
            }
            try {
                Duration ttl = new DurationConverter().convert(text);
                CallOption.ttl(ttl); // Checks the range before anything is written.
                return new LeasePolicy(false, ttl);
            } catch (TypeConversionException | IllegalArgumentException invalid) {
                throw new TypeConversionException(
                        "expected skip, permanent or a TTL between 1s and 365d, not '" + text + "'");
            }
        }
    }
}
