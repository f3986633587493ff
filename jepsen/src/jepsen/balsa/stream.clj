(ns jepsen.balsa.stream
  "GET /v1/watch as any client would use it: Server-Sent Events, lines of JSON, or one answer after a while. Events are the
  API's JSON; those behind which a client may go on elsewhere are :whole."
  (:require [clojure.data.json :as json]
            [clojure.string :as str]
            [jepsen.balsa.kv :as kv])
  (:import (java.io BufferedReader IOException InputStreamReader)
           (java.net HttpURLConnection URI)))

(defn lines
  "What a GET answers, line by line, until there are enough, or the time is over; whatever came by then. The connection is
  closed, wherever the server was. With a :body the request is a POST."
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
  "A line's JSON."
  [line]
  (json/read-str line :key-fn keyword))

(defn server-sent
  "Events out of their lines: one counts once the empty line behind it has come, and is whole if it has an id."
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
  "Whether a client may go on behind the event, by its JSON alone."
  [{:keys [revision more]}]
  (boolean (and revision (not more))))

(defn- poll
  "One answer after a while, as events. That nothing else has happened is the last one."
  [url ms]
  (let [{:keys [status body]} (kv/exchange! "GET" (str url "&wait=" ms "ms") {})]
    (case (int status)
      200 (conj (mapv #(assoc % :whole (whole? %)) (:events body))
                {:type "progress", :revision (dec (:next body)), :whole true})
      410 [{:type "compacted", :oldest (:oldest body), :whole false}]
      [])))

(defn watch
  "The events of a watch that goes on behind a revision, or begins anew if that is nil. A stream begins with the present keys
  then; one answer begins now."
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
