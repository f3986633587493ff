package io.balsa.cli.files.push;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * The patterns of {@code --exclude}, with the syntax of {@code .gitignore} but without negation. The JDK's globs match only
 * paths, which depend on the locale and cannot represent every key.
 */
final class Exclusions {
    private static final Pattern TOKEN =
            Pattern.compile("(?<![^/])\\*\\*(/|\\z)|\\*+|\\[[!^]?+[^/][^]/]*]|\\\\?.", Pattern.DOTALL);

    private final List<Pattern> patterns;

    /** Throws {@link IllegalArgumentException} for an invalid pattern. */
    Exclusions(List<String> globs) {
        patterns = globs.stream().map(Exclusions::compile).toList();
    }

    /** Returns the pattern that matches exactly this file or directory. */
    static String patternFor(String name) {
        return "/" + name.replaceAll("[*?\\[\\\\]", "\\\\$0");
    }

    boolean isEmpty() {
        return patterns.isEmpty();
    }

    /** Returns whether a name, or a directory that leads to it, is excluded. The name of a directory ends with a slash. */
    boolean match(String name) {
        return patterns.stream().anyMatch(pattern -> pattern.matcher(name).lookingAt());
    }

    private static Pattern compile(String glob) {
        String bare = glob.replaceFirst("/+\\z", "");
        String relative = bare.replaceFirst("\\A\\.?/+", "");
        if (relative.isEmpty() || glob.startsWith("!")) {
            throw invalid(glob);
        }
        String regex = TOKEN.matcher(relative).replaceAll(token -> Matcher.quoteReplacement(translate(token, glob)));
        try {
            return Pattern.compile(
                    (bare.contains("/") ? "" : "(?:.*/)?") + regex + (glob.endsWith("/") ? "/" : "(?:/|\\z)"),
                    Pattern.DOTALL);
        } catch (PatternSyntaxException malformed) {
            throw invalid(glob);
        }
    }

    private static String translate(MatchResult match, String glob) {
        String token = match.group();
        if (match.group(1) != null) {
            return token.endsWith("/") ? "(?:.*/)?" : ".*";
        }
        if (token.equals("[") || token.startsWith("[[:")) {
            throw invalid(glob);
        }
        return switch (token.charAt(0)) {
            case '*' -> "[^/]*";
            case '?' -> "[^/]";
            case '[' ->
                "(?!/)["
                        + token.substring(1, token.length() - 1)
                                .replaceAll("[\\[\\]&]", "\\\\$0")
                                .replaceFirst("\\A!", "^")
                        + "]";
            default -> Pattern.quote(token.length() > 1 && token.startsWith("\\") ? token.substring(1) : token);
        };
    }

    private static IllegalArgumentException invalid(String glob) {
        return new IllegalArgumentException("--exclude needs a pattern such as '*.md' or 'test/', not '" + glob + "'");
    }
}
