package io.balsa.port.etcd.watch;

import com.google.protobuf.ByteString;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchCreateRequest.FilterType;
import io.balsa.kv.KeyRange;
import io.balsa.port.etcd.support.Keys;

/**
 * The options of a request to create a watch, in a form of bounded size.
 *
 * @param range the keys, with overlong bounds truncated
 * @param emptyRange whether the original bounds enclose no key
 * @param id the watch ID that the client has chosen, or 0 if the server is to choose
 * @param startRevision the first revision to deliver; 0 or less to deliver only future changes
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
