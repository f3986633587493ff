package io.balsa.benchmarks.report;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats the individual measurements as CSV, with one file per kind. */
final class Csv {
    private static final String RUNS_HEADER = "system,round,workload,clients,nodes,keys,valueBytes,offeredPerSecond,"
            + "seconds,done,conflicts,failed,donePerSecond,p50Millis,p99Millis,p999Millis,maxMillis,"
            + "rawP50Millis,rawP99Millis,rawP999Millis,serverCpuSecondsPer10k,generatorCpuSecondsPer10k,"
            + "residentBytes,anonymousBytes,fileBytes,writtenBytesPerOperation,generatorJitSecondsPer10k";

    private Csv() {}

    static String runs(List<Run> runs) {
        StringBuilder csv = new StringBuilder(RUNS_HEADER).append('\n');
        for (Run run : runs) {
            var result = run.result();
            var latencies = result.latencies();
            line(
                    csv,
                    run.system(),
                    run.round(),
                    run.workload(),
                    run.clients(),
                    run.nodes(),
                    run.keys(),
                    run.valueBytes(),
                    run.offeredPerSecond(),
                    result.seconds(),
                    result.done(),
                    result.conflicts(),
                    result.failed(),
                    result.donePerSecond(),
                    latencies.p50(),
                    latencies.p99(),
                    latencies.p999(),
                    latencies.max(),
                    latencies.rawP50(),
                    latencies.rawP99(),
                    latencies.rawP999(),
                    run.serverCpuPer10k(),
                    run.generatorCpuPer10k(),
                    run.servers().residentBytes(),
                    run.servers().anonymousBytes(),
                    run.servers().fileBytes(),
                    run.writtenBytesPerOperation(),
                    run.generatorCompilerCpuPer10k());
        }
        return csv.toString();
    }

    static String outages(List<Outage> outages) {
        StringBuilder csv =
                new StringBuilder("system,setting,fault,attempt,gapMillis,slowestClientMillis,acknowledged,lost\n");
        for (Outage outage : outages) {
            line(
                    csv,
                    outage.system(),
                    outage.setting(),
                    outage.fault(),
                    outage.attempt(),
                    outage.gapMillis(),
                    outage.slowestClientMillis(),
                    outage.acknowledged(),
                    outage.lost());
        }
        return csv.toString();
    }

    static String figures(List<Figure> figures) {
        StringBuilder csv = new StringBuilder("row,system,round,unit,value\n");
        figures.forEach(
                figure -> line(csv, figure.row(), figure.system(), figure.round(), figure.unit(), figure.value()));
        return csv.toString();
    }

    static String coldStarts(List<ColdStart> starts) {
        StringBuilder csv = new StringBuilder("servers,nodes,seconds\n");
        starts.forEach(start -> line(csv, start.servers(), start.nodes(), start.seconds()));
        return csv.toString();
    }

    /** Each burst has a line, whose last field lists the operations of each second. */
    static String lifecycles(List<Lifecycle> runs) {
        StringBuilder csv = new StringBuilder("system,workload,round,startSeconds,lightPutMillis,lightGetMillis,"
                + "lightLockMillis,runningPutMillis,runningGetMillis,runningLockMillis,"
                + "burst,failed,compilerShare,donePerSecond\n");
        for (Lifecycle run : runs) {
            burstLine(csv, run, "first", run.first());
            burstLine(csv, run, "after-failover", run.afterFailover());
        }
        return csv.toString();
    }

    private static void burstLine(StringBuilder csv, Lifecycle run, String name, Lifecycle.Burst burst) {
        line(
                csv,
                run.system(),
                run.workload(),
                run.round(),
                run.startSeconds(),
                run.light().early().putMillis(),
                run.light().early().getMillis(),
                run.light().early().lockMillis(),
                run.light().running().putMillis(),
                run.light().running().getMillis(),
                run.light().running().lockMillis(),
                name,
                burst.failed(),
                burst.compilerShare(),
                burst.completed().stream().map(String::valueOf).collect(Collectors.joining(" ")));
    }

    /** Appends a line. Nothing is quoted, because names are single words. An unknown number is an empty field. */
    private static void line(StringBuilder csv, Object... fields) {
        for (int i = 0; i < fields.length; i++) {
            csv.append(i == 0 ? "" : ",").append(field(fields[i]));
        }
        csv.append('\n');
    }

    private static String field(Object value) {
        if (value instanceof Double number) {
            return number.isNaN() ? "" : String.format(Locale.ROOT, "%.3f", number);
        }
        return value.toString();
    }
}
