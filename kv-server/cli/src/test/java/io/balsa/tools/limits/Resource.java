package io.balsa.tools.limits;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A server resource whose usage must level off under a steady load. */
enum Resource {
    MEMORY("anonymous memory, MiB", 16),
    LOG("log files, MiB", 16),
    STATE("state files, MiB", 16),
    DESCRIPTORS("file descriptors", 8),
    THREADS("threads", 2),
    MAPPINGS("memory mappings", 16);

    final String label;

    /** Growth of up to this amount, or up to 10%, counts as noise. */
    private final long noise;

    Resource(String label, long noise) {
        this.label = label;
        this.noise = noise;
    }

    long measure(LocalCluster cluster, int server) throws IOException {
        Path process = cluster.process(server);
        return switch (this) {
            case MEMORY -> LocalCluster.number(Files.readString(process.resolve("status")), "RssAnon:") >> 10;
            case LOG -> mebibytes(cluster.directory(server).resolve("data/log"));
            case STATE -> mebibytes(cluster.directory(server).resolve("data/state"));
            case DESCRIPTORS -> list(process.resolve("fd")).size();
            case THREADS -> list(process.resolve("task")).size();
            case MAPPINGS -> Files.readAllLines(process.resolve("maps")).size();
        };
    }

    /** Returns the highest sample in each third of a run. The first third is the warm-up. */
    static List<Long> peaks(List<Long> samples) {
        return IntStream.range(0, 3)
                .mapToObj(third ->
                        Collections.max(samples.subList(third * samples.size() / 3, (third + 1) * samples.size() / 3)))
                .toList();
    }

    /** Whether the last third of the samples stays within the noise of the earlier peak. */
    boolean levelsOff(List<Long> samples) {
        List<Long> peaks = peaks(samples);
        long earlier = Math.max(peaks.get(0), peaks.get(1));
        return peaks.get(2) <= earlier + Math.max(noise, earlier / 10);
    }

    /** Whether all samples are within the documented limit. Only memory has one. */
    boolean isWithinLimit(List<Long> samples) {
        return this != MEMORY || Collections.max(samples) <= LocalCluster.STEADY_MEBIBYTES_MAX;
    }

    private static long mebibytes(Path directory) throws IOException {
        return list(directory).stream()
                        .mapToLong(file -> file.toFile().length())
                        .sum()
                >> 20;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
