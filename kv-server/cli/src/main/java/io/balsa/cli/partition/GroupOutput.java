package io.balsa.cli.partition;

import io.balsa.cli.partition.GroupStatus.Unsettled;
import io.balsa.cli.partition.GroupStatus.Worker;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.client.internal.partition.Group;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Prints groups of workers. */
final class GroupOutput {
    private static final int RANGES_CHARS_MAX = 60;

    private GroupOutput() {}

    static void summary(PrintWriter out, List<GroupStatus> groups) {
        Table table = new Table("GROUP", "PARTITIONS", "WORKERS", "DRAINED", "UNOWNED", "MOVING");
        for (GroupStatus status : groups) {
            List<Unsettled> unsettled = status.unsettled();
            long unowned = unsettled.stream().filter(it -> it.holder() == null).count();
            table.row(
                    status.keys().group(),
                    Integer.toString(status.group().partitions()),
                    Integer.toString(status.group().members().size()),
                    Integer.toString(status.group().drained().size()),
                    Long.toString(unowned),
                    Long.toString(unsettled.size() - unowned));
        }
        table.print(out);
    }

    static void details(PrintWriter out, GroupStatus status) {
        Table workers = new Table("WORKER", "STATE", "ASSIGNED", "HELD", "HELD PARTITIONS");
        for (Worker worker : status.workers()) {
            workers.row(
                    worker.name(),
                    state(worker, status.group()),
                    Integer.toString(worker.assigned().size()),
                    Integer.toString(worker.held().size()),
                    Table.cell(ranges(worker.held()), RANGES_CHARS_MAX));
        }
        workers.print(out);
        out.println();
        List<Unsettled> unsettled = status.unsettled();
        if (unsettled.isEmpty()) {
            out.println(
                    status.group().partitions() == 0
                            ? "No worker has joined yet."
                            : "Every partition is held by its assigned worker.");
            return;
        }
        Table table = new Table("PROBLEM", "HELD BY", "ASSIGNED TO", "PARTITIONS");
        unsettled.stream()
                .collect(Collectors.groupingBy(
                        it -> List.of(
                                it.holder() == null ? "unowned" : "moving", orDash(it.holder()), orDash(it.assigned())),
                        LinkedHashMap::new,
                        Collectors.mapping(Unsettled::partition, Collectors.toList())))
                .forEach(
                        (cells, partitions) -> table.row(cells.get(0), cells.get(1), cells.get(2), ranges(partitions)));
        table.print(out);
    }

    private static String state(Worker worker, Group group) {
        Group.Member member = group.members().get(worker.name());
        String state = member != null && group.state(member) == Group.State.REJECTED
                ? "rejected (expects " + member.partitions() + " partitions, not " + group.partitions() + ")"
                : worker.state();
        return worker.isDrained() && !state.equals("drained") ? state + ", drained" : state;
    }

    private static String orDash(@Nullable String worker) {
        return Objects.requireNonNullElse(worker, "-");
    }

    /** Formats ascending numbers, such as {@code 0-3,7}. */
    static String ranges(List<Integer> numbers) {
        StringJoiner ranges = new StringJoiner(",").setEmptyValue("-");
        int first = 0;
        for (int i = 0; i < numbers.size(); i++) {
            if (i + 1 == numbers.size() || numbers.get(i + 1) != numbers.get(i) + 1) {
                ranges.add(first == i ? numbers.get(i).toString() : numbers.get(first) + "-" + numbers.get(i));
                first = i + 1;
            }
        }
        return ranges.toString();
    }

    static void json(PrintWriter out, GroupStatus status) throws IOException {
        Json.line(out, json -> {
            json.writeStringProperty("group", status.keys().group());
            json.writeNumberProperty("partitions", status.group().partitions());
            json.writeArrayPropertyStart("workers");
            for (Worker worker : status.workers()) {
                json.writeStartObject();
                describe(json, worker);
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeArrayPropertyStart("unsettled");
            for (Unsettled unsettled : status.unsettled()) {
                json.writeStartObject();
                json.writeNumberProperty("partition", unsettled.partition());
                json.writeStringProperty("assignedTo", unsettled.assigned());
                json.writeStringProperty("heldBy", unsettled.holder());
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    static void describe(JsonGenerator json, Worker worker) {
        json.writeStringProperty("name", worker.name());
        json.writeStringProperty("state", worker.state());
        json.writeBooleanProperty("drained", worker.isDrained());
        numbers(json, "assigned", worker.assigned());
        numbers(json, "held", worker.held());
    }

    private static void numbers(JsonGenerator json, String name, List<Integer> numbers) {
        json.writeArrayPropertyStart(name);
        for (int number : numbers) {
            json.writeNumber(number);
        }
        json.writeEndArray();
    }
}
