package io.balsa.etcd.watch;

import com.google.protobuf.ByteString;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchCreateRequest.FilterType;
import io.balsa.etcd.support.Keys;
import io.balsa.kv.KeyRange;

/**
 * What a create request asks for, in a small, bounded form.
 *
 * @param range the keys, with long bounds cut
 * @param emptyRange whether the uncut bounds enclose no key
 * @param id the ID that the client has chosen, or 0
 * @param startRevision the first revision; not positive for the next one
 * @param puts whether puts are wanted
 * @param deletes whether deletes are wanted
 * @param previous whether events include the previous value
 * @param fragments whether a large revision may be split into several responses
 * @param progress whether an idle watch gets progress notifications
 */
record WatchOptions(
        KeyRange range,
        boolean emptyRange,
        long id,
        long startRevision,
        boolean puts,
        boolean deletes,
        boolean previous,
        boolean fragments,
        boolean progress) {
    static WatchOptions of(WatchCreateRequest request) {
        ByteString key = request.getKey().isEmpty() ? ByteString.copyFrom(new byte[1]) : request.getKey();
        ByteString end = request.getRangeEnd();
        KeyRange range = Keys.range(key, end);
        return new WatchOptions(
                range,
                range.end() != null
                        && !end.isEmpty()
                        && ByteString.unsignedLexicographicalComparator().compare(key, end) >= 0,
                request.getWatchId(),
                request.getStartRevision(),
                !request.getFiltersList().contains(FilterType.NOPUT),
                !request.getFiltersList().contains(FilterType.NODELETE),
                request.getPrevKv(),
                request.getFragment(),
                request.getProgressNotify());
    }
}
