package io.balsa.port.http.cluster;

import io.balsa.base.json.JsonObject;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.report.health.Observations.Duplicate;
import java.util.List;

/** The JSON format in which servers tell each other about processes that use the same server ID. */
public final class DuplicatesJson {
    private DuplicatesJson() {}

    public static byte[] write(List<Duplicate> duplicates) {
        JsonBuffer json = new JsonBuffer();
        json.beginObject();
        json.beginArray("duplicates");
        for (Duplicate duplicate : duplicates) {
            json.beginObject();
            json.field("id", duplicate.id());
            json.field("rejected", duplicate.rejected());
            json.field("accepted", duplicate.accepted());
            json.field("copy", duplicate.isCopy());
            json.endObject();
        }
        json.endArray();
        json.endObject();
        return json.between("", "").array();
    }

    public static List<Duplicate> read(byte[] json) {
        return JsonObject.parse(json).objects("duplicates").stream()
                .map(item -> new Duplicate(
                        item.text("id"), item.text("rejected"), item.text("accepted"), item.isTrue("copy")))
                .toList();
    }
}
