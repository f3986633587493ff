package io.balsa.tools.compatibility.calls;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One trial: a call with a known result, and the conditions under which a client makes it. */
record Row(Scenario scenario, Fault fault, Option option, Style style, Host host) {
    /** What the proxy does with one of the call's requests. */
    enum Fault {
        NONE,
        // The proxy sends this status in place of forwarding the request.
        HTTP_307,
        HTTP_413,
        HTTP_429,
        HTTP_502,
        LOST_RESPONSE,
        /** The response takes 60% of the deadline. */
        SLOW_RESPONSE
    }

    /** The settings that change how a call is sent. */
    enum Option {
        DEFAULTS,
        NO_BATCHING,
        NO_SESSIONS,
        NO_DISCOVERY,
        ONE_CONNECTION,
        LEASE_READS,
        STALE_READS,
        OBSERVER,
        EXACTLY_ONCE,
        IDEMPOTENCY_KEY
    }

    enum Style {
        BLOCKING,
        /** Uses the asynchronous method, if the call has one. */
        ASYNCHRONOUS,
        /** Several threads share the client, which batches their calls if it can. */
        CONCURRENT
    }

    /** How the client finds the proxy. Each change happens just before the call, and closes all connections. */
    enum Host {
        IP_ADDRESS,
        /** The name moves to a new address, and another service takes the old one. */
        MOVED_QUICK_LOOKUP,
        MOVED_SLOW_LOOKUP,
        /** The name keeps its address, but lookups never finish. */
        HANGING_LOOKUP
    }

    /** Returns rows that contain every pair of values. A put, the most common write, gets every way of sending it. */
    static List<Row> generate(List<Scenario> scenarios) {
        List<Row> rows = new ArrayList<>();
        Option[] options = Option.values();
        for (int call = 0; call < scenarios.size(); call++) {
            // The options have the most values. Each other dimension rotates against them with its own period.
            for (int option = 0; option < options.length; option++) {
                int host = (option + call / 3) % options.length;
                rows.add(new Row(
                        scenarios.get(call),
                        rotated(Fault.values(), option + call),
                        options[option],
                        rotated(Style.values(), option + call / Fault.values().length),
                        host < Host.values().length ? Host.values()[host] : Host.IP_ADDRESS));
            }
        }
        Scenario put = scenarios.stream()
                .filter(scenario -> scenario.name().equals("put-new"))
                .findFirst()
                .orElseThrow();
        for (Fault fault : Fault.values()) {
            for (Option option : options) {
                for (Style style : Style.values()) {
                    rows.add(new Row(put, fault, option, style, Host.IP_ADDRESS));
                }
            }
        }
        return rows.stream().distinct().toList();
    }

    private static <T> T rotated(T[] values, int position) {
        return values[position % values.length];
    }

    /** Returns a name such as {@code put-new/http-429/defaults/blocking/ip-address}. */
    String name() {
        return (scenario.name() + "/" + fault + "/" + option + "/" + style + "/" + host)
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }
}
