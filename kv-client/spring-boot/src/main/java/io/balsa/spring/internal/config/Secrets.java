package io.balsa.spring.internal.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes the values that a post-processor may decrypt, by markers such as {@code {cipher}}, {@code ENC(} or {@code enc:}. */
final class Secrets {
    private static final Pattern MARKER = Pattern.compile("\\{\\w+}|\\w+\\(|\\w+:(?!//)");

    private Secrets() {}

    /** Returns the marker with which a value starts, or an empty string. */
    static String markerOf(String value) {
        Matcher marker = MARKER.matcher(value);
        return marker.lookingAt() ? marker.group() : "";
    }
}
