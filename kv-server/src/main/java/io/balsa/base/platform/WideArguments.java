package io.balsa.base.platform;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Recovers the arguments from the UTF-16 command line of Windows. The JDK's launcher converts that line to the ANSI code
 * page, which replaces other characters with similar ones or with {@code ?}, and then expands {@code ?} and {@code *}
 * to file names. The result does not show whether either has happened.
 */
public final class WideArguments {
    private WideArguments() {}

    /**
     * Returns the arguments of this process as they were typed.
     *
     * @param decoded the arguments passed to {@code main}
     * @throws IllegalArgumentException if they may have been changed, and cannot be recovered
     */
    public static List<String> recover(List<String> decoded) {
        return recover(decoded, WindowsProcess.commandLine());
    }

    static List<String> recover(List<String> decoded, String commandLine) {
        List<String> words = split(commandLine);
        int first = firstArgument(words);
        List<String> typed = words.subList(first < 0 ? 1 : first, words.size());
        if (typed.stream().allMatch(WideArguments::isPlain)
                && decoded.stream().noneMatch(word -> word.contains("\uFFFD"))) {
            return decoded;
        }
        if (first < 0) {
            throw new IllegalArgumentException("on Windows, arguments with *, ? or characters beyond ASCII need"
                    + " 'java -jar FILE' on the command line itself, not in an argument file");
        }
        if (!typed.stream().allMatch(StandardCharsets.UTF_8.newEncoder()::canEncode)) {
            throw new IllegalArgumentException("an argument is not valid Unicode");
        }
        return typed;
    }

    private static boolean isPlain(String word) {
        return word.chars().allMatch(each -> each < 0x80 && each != '*' && each != '?');
    }

    /** Returns the position after the jar or main class, or -1 if an argument file or another launcher may hide it. */
    private static int firstArgument(List<String> words) {
        boolean isJar = false;
        for (int i = 1; i < words.size() && !words.get(i).startsWith("@"); i++) {
            String word = words.get(i);
            if (word.equals("io.balsa.Main") || (isJar && !word.startsWith("-"))) {
                return i + 1;
            }
            isJar |= word.equals("-jar");
        }
        return -1;
    }

    /** Splits a line by the rules in Microsoft's "Parsing C command-line arguments". */
    private static List<String> split(String line) {
        List<String> words = new ArrayList<>();
        int at = 0;
        while (at < line.length()) {
            if (isBlank(line.charAt(at))) {
                at++;
            } else {
                StringBuilder word = new StringBuilder();
                at = readWord(line, at, word);
                words.add(word.toString());
            }
        }
        return words;
    }

    /** Appends the word that starts at {@code from}, and returns the position after it. */
    private static int readWord(String line, int from, StringBuilder word) {
        boolean isQuoted = false;
        int backslashes = 0;
        int at = from;
        while (at < line.length() && (isQuoted || !isBlank(line.charAt(at)))) {
            char next = line.charAt(at++);
            if (next != '"') {
                word.append(next);
            } else {
                // Before a quote, two backslashes stand for one, and a remaining one escapes the quote.
                word.setLength(word.length() - (backslashes + 1) / 2);
                if (backslashes % 2 == 1) {
                    word.append(next);
                } else if (isQuoted && line.startsWith("\"", at)) {
                    word.append(line.charAt(at++));
                } else {
                    isQuoted = !isQuoted;
                }
            }
            backslashes = next == '\\' ? backslashes + 1 : 0;
        }
        return at;
    }

    private static boolean isBlank(char character) {
        return character == ' ' || character == '\t';
    }
}
