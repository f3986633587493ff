package io.balsa.report.health;

import io.balsa.base.json.JsonObject;

/**
 * Something that needs an operator's attention. The components are named like the JSON fields.
 *
 * @param name a stable identifier for programs
 * @param where a server, an address or a directory
 * @param what the problem
 * @param mend how to fix it
 */
public record Finding(String name, String where, String what, String mend) {
    /** The name of a finding about something that could not be checked. */
    public static final String NOT_CHECKED = "not-checked";

    public static final String RAFT_OPEN = "raft-open";

    static Finding read(JsonObject json) {
        return new Finding(json.text("name"), json.text("where"), json.text("what"), json.text("mend"));
    }
}
