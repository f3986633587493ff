package io.balsa.benchmarks.cluster;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A server's metrics, as lines with a name, optional labels and a number. */
public record ServerMetrics(String text) {
    public static ServerMetrics scrape(Address member) {
        return new ServerMetrics(Http.get(member.clientUrl() + "/metrics"));
    }

    /** Returns the first value with this name, or NaN. */
    public double value(String name) {
        Matcher line = Pattern.compile("(?m)^" + name + "(?:\\{.*})?\\s(\\S+)").matcher(text);
        return line.find() ? Double.parseDouble(line.group(1)) : Double.NaN;
    }
}
