(ns jepsen.balsa.stream
  "A client for GET /v1/watch in its three forms: Server-Sent Events, newline-delimited JSON and long polling. Events are the
  API's JSON objects. An event is marked :whole if a client may resume the watch after that event, even at another server."
  (:require [clojure.data.json :as json]
            [clojure.string :as str]
            [jepsen.balsa.kv :as kv])
  (:import (java.io BufferedReader IOException InputStreamReader)
           (java.net HttpURLConnection URI)))

(defn lines
  "Sends a GET, or a POST if there is a :body. Reads lines until the response ends, until :lines-max lines have arrived, or
  until :ms milliseconds have elapsed. Then closes the connection, and returns the lines. Returns no lines if the request
  fails or the status is not 200."
  [url headers {:keys [body lines-max ms]}]
  (let [^HttpURLConnection connection (.openConnection (.toURL (URI/create url)))
        end (+ (System/nanoTime) (* 1000000 ms))]
    (.setConnectTimeout connection ms)
    (.setReadTimeout connection ms)
    (doseq [[header value] headers]
      (.setRequestProperty connection header value))
    (try
      (when body
        (.setDoOutput connection true)
        (spit (.getOutputStream connection) body))
      (if (= 200 (.getResponseCode connection))
        (with-open [in (BufferedReader. (InputStreamReader. (.getInputStream connection) "UTF-8"))]
          (loop [lines []]
            (let [line (when (and (< (count lines) lines-max) (neg? (- (System/nanoTime) end)))
                         (try (.readLine in) (catch IOException _ nil)))]
              (if line (recur (conj lines line)) lines))))
        [])
      (catch IOException _ [])
      (finally (.disconnect connection)))))

(defn- event
  "Parses a line of JSON."
  [line]
  (json/read-str line :key-fn keyword))

(defn server-sent
  "Parses lines of Server-Sent Events, and returns the events. Omits an event whose terminating blank line has not arrived.
  An event with an ID is marked :whole, which means that a client may resume after that event."
  [lines]
  (loop [lines lines, fields {}, events []]
    (if-let [[line & others] (seq lines)]
      (let [[_ field value] (re-matches #"(id|data): (.*)" line)]
        (cond
          field (recur others (assoc fields field value) events)
          (str/blank? line) (recur others {} (cond-> events
                                               (fields "data") (conj (assoc (event (fields "data"))
                                                                            :whole (contains? fields "id")))))
          :else (recur others fields events)))
      events)))

(defn- whole?
  "Returns whether the event's JSON shows that a client may resume after the event."
  [{:keys [revision more]}]
  (boolean (and revision (not more))))

(defn- poll
  "Makes one long-poll request, and returns its events. After a successful response, appends a progress event for the last
  revision that the response covers. Returns a single compacted event for status 410, and no events for any other status."
  [url ms]
  (let [{:keys [status body]} (kv/exchange! "GET" (str url "&wait=" ms "ms") {})]
    (case (int status)
      200 (conj (mapv #(assoc % :whole (whole? %)) (:events body))
                {:type "progress", :revision (dec (:next body)), :whole true})
      410 [{:type "compacted", :oldest (:oldest body), :whole false}]
      [])))

(defn watch
  "Resumes a watch after the revision `after`, and returns the events. `form` is :server-sent, :lines or :poll. `until` has
  the limits :ms and :lines-max; a long poll uses only :ms. If `after` is nil, a streaming watch first sends the existing
  keys, and a long poll starts at the current revision."
  [server selectors after form {:keys [ms] :as until}]
  (let [url (str server "/v1/watch?" (str/join "&" selectors))
        from (when after (str "&from=" (inc after)))]
    (case form
      :server-sent (server-sent (lines (str url "&initial") (when after {"Last-Event-ID" (str after)}) until))
      :lines (mapv #(assoc % :whole (whole? %))
                   (map event (lines (str url "&initial" from) {"Accept" "application/x-ndjson"} until)))
      :poll (try
              (poll (str url from) ms)
              (catch IOException _ [])))))
