package io.balsa.tools.compatibility.calls;

/**
 * A public call in a situation that determines its result.
 *
 * @param expected the result as text, or the code of the {@code NotAppliedException} that is the result
 * @param isExclusive whether the call needs or changes a setting of the whole cluster
 */
record Scenario(String name, String expected, boolean isExclusive, Preparation preparation) {
    /** Runs before any fault, and returns the call. */
    interface Preparation {
        Call prepare(Fixture fixture) throws Exception;
    }

    interface Call {
        Object run(Fixture fixture) throws Exception;
    }

    static Scenario call(String name, Object expected, Call call) {
        return prepared(name, expected, fixture -> call);
    }

    static Scenario prepared(String name, Object expected, Preparation preparation) {
        return new Scenario(name, expected.toString(), false, preparation);
    }

    static Scenario exclusive(String name, Object expected, Call call) {
        return new Scenario(name, expected.toString(), true, fixture -> call);
    }
}
