package io.balsa.benchmarks.operations.trial;

import io.balsa.benchmarks.client.Target;
import java.util.ArrayList;
import java.util.List;

/** A system's command-line program. {@code balsa} and {@code etcdctl} have the same syntax for what is measured. */
public record Cli(String executable, Target target) {
    List<String> line(String verb, String... operands) {
        List<String> line =
                new ArrayList<>(List.of(executable, verb, "--endpoints=" + String.join(",", target.urls())));
        if (target.authority() != null) {
            line.add("--cacert=" + target.authority());
        }
        line.addAll(List.of(operands));
        return line;
    }
}
