package io.balsa.benchmarks.fleet;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The state of some instances. Times are those of {@link System#nanoTime}, which all processes share on Linux.
 *
 * @param ready the instances that have a watch, and whose key and candidacy the servers have confirmed since a given time
 * @param leaders those of them that lead
 * @param changed the instances that have received a given change
 * @param changedAtNanos when the last of them received it
 * @param latenessNanos the longest delay of the generator's timers since the previous census
 */
record Census(
        long ready,
        long leaders,
        long lostLeases,
        long lostLeaderships,
        long changed,
        long changedAtNanos,
        long latenessNanos) {
    static Census of(List<Instance> all, long sinceNanos, int change, long latenessNanos) {
        all.forEach(Instance::refresh);
        Predicate<Instance> isReady =
                one -> one.watches && one.registeredAtNanos >= sinceNanos && one.campaigningAtNanos >= sinceNanos;
        return new Census(
                all.stream().filter(isReady).count(),
                all.stream().filter(isReady).filter(one -> one.leads).count(),
                all.stream().mapToLong(one -> one.lostLeases.get()).sum(),
                all.stream().mapToLong(one -> one.lostLeaderships.get()).sum(),
                all.stream().filter(one -> one.change >= change).count(),
                all.stream().mapToLong(one -> one.changedAtNanos).max().orElse(0),
                latenessNanos);
    }

    static Census parse(String line) {
        long[] fields =
                Arrays.stream(line.split(" ")).mapToLong(Long::parseLong).toArray();
        return new Census(fields[0], fields[1], fields[2], fields[3], fields[4], fields[5], fields[6]);
    }

    String toLine() {
        return LongStream.of(ready, leaders, lostLeases, lostLeaderships, changed, changedAtNanos, latenessNanos)
                .mapToObj(Long::toString)
                .collect(Collectors.joining(" "));
    }

    Census plus(Census other) {
        return new Census(
                ready + other.ready,
                leaders + other.leaders,
                lostLeases + other.lostLeases,
                lostLeaderships + other.lostLeaderships,
                changed + other.changed,
                Math.max(changedAtNanos, other.changedAtNanos),
                Math.max(latenessNanos, other.latenessNanos));
    }
}
