(ns jepsen.balsa.past.workload
  "The `history` workload tests the store's history of past revisions. Clients write keys, read them at past revisions, and
  replay the changes between two listings. Until the final phase, each page of a listing and each connection of a watch goes
  to a random server. Some values are large, because the history stores large values differently."
  (:require [clojure.string :as str]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.past.checker :as past]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.revisions :as revisions]
            [jepsen.balsa.stream :as stream])
  (:import (clojure.lang ExceptionInfo)))

(def ^:private prefix "h/")
(def ^:private key-count 12)
(def ^:private page-size 4)
(def ^:private span-max
  "A limit on two distances, in revisions. A replay of old changes covers fewer than this many revisions. A read or replay of
  recent changes starts fewer than this many revisions before the newest write."
  100)
(def ^:private setup-attempts 1800)

(defn pad
  "Returns the text to store for a value. The value is a string that contains a decimal number. If the number is a multiple
  of four, the string is repeated to form a large value of about 1, 2 or 3 KiB. Other values are returned unchanged."
  [value]
  (let [number (some-> value parse-long)]
    (if (and number (zero? (mod number 4)))
      (str/join " " (repeat (inc (quot (* 1024 (inc (mod number 3))) (inc (count value)))) value))
      value)))

(defn unpad
  "Reverses `pad`. If `pad` could not have produced the text, returns the vector [:corrupt text]. That vector is not equal to
  any written value."
  [text]
  (when text
    (let [[value] (str/split text #" " 2)]
      (if (= text (pad value)) value [:corrupt text]))))

(defn- enable-history!
  "Turns history on once the cluster is up, and returns the oldest readable revision."
  [server]
  (loop [attempt 1]
    (or (try
          (:oldest (kv/request! server "PUT" "/v1/history" {:body {:enabled true}}))
          (catch ExceptionInfo failure
            (when (= setup-attempts attempt)
              (throw failure))))
        (do (Thread/sleep 100)
            (recur (inc attempt))))))

(defn- read!
  "Returns the body of the response to a GET. Any failure is thrown with the :type :fail, because a read has no effect."
  [server target]
  (try
    (kv/request! server "GET" (str target "&timeout=" kv/*timeout-ms* "ms") {})
    (catch ExceptionInfo failure
      (throw (ex-info (ex-message failure) (assoc (ex-data failure) :type :fail))))))

(defn- version
  "Converts a key's JSON to [revision value]."
  [item]
  (when item
    [(:modRevision item) (unpad (:value item))]))

(defn- get-at
  "Returns the version of a key at a revision, as [revision value], or nil if the key did not exist then."
  [server {:keys [key revision consistency]}]
  (try
    (version (read! server (str "/v1/kv/" key "?revision=" revision "&consistency=" consistency)))
    (catch ExceptionInfo failure
      (when-not (= :key_not_found (:error (ex-data failure)))
        (throw failure)))))

(defn- list-at
  "Lists all keys at a revision, or at \"now\". Returns [revision state], where state maps each key to its [revision value]."
  [next-server revision]
  (loop [query (str "&revision=" revision), pinned nil, state {}]
    (let [page (read! (next-server) (str "/v1/kv?prefix=" prefix "&limit=" page-size query))
          pinned (or pinned (:revision page))
          state (into state (map (juxt :key version)) (:items page))]
      (if (:more page)
        (recur (str "&cursor=" (:cursor page)) pinned state)
        [pinned state]))))

(defn- changes-between
  "Watches from one revision to another, reconnecting as needed. Returns the changes as [revision key value previous]. Throws
  if the watch times out, or if the changes have been compacted."
  [next-server from to]
  (let [deadline (+ (System/currentTimeMillis) kv/*timeout-ms*)
        fail #(throw (ex-info "the watch did not finish" {:type :fail, :error %}))]
    (loop [after from, changes []]
      (cond
        (<= to after) (filterv #(<= (first %) to) changes)
        (< deadline (System/currentTimeMillis)) (fail :watch-timeout)
        :else (let [events (stream/watch (next-server) [(str "prefix=" prefix) "previous"] after
                                         (random/one-of [:poll :lines :server-sent])
                                         {:ms 200, :lines-max (random/between 10 500)})
                    complete (reverse (drop-while (complement :whole) (reverse events)))]
                (when (some #(= "compacted" (:type %)) events)
                  (fail :compacted))
                (recur (long (:revision (last complete) after))
                       (into changes (for [{:keys [revision key value previous]} complete :when key]
                                       [revision key (unpad value) (version previous)]))))))))

(defn- replay
  "Lists the keys at the revisions :from and :to, and watches the changes in between. Returns the request with the listings
  (:before and :after) and the :changes added, and with :to as a number."
  [next-server {:keys [from to] :as request}]
  (let [[_ before] (list-at next-server from)
        [to after] (list-at next-server to)]
    (assoc request :to to, :before before, :after after, :changes (changes-between next-server from to))))

(defn- write!
  "Atomically applies `writes`, a map from key to value. A nil value deletes the key. Returns the write's :revision and the
  :changed keys."
  [server writes]
  (let [[[key value] & others] (seq writes)]
    (cond
      others (let [operations (for [[key value] writes]
                                (if value {:put {:key key, :value (pad value)}} {:delete {:key key}}))
                   {:keys [revision results]} (kv/txn! server {:then operations})]
               {:revision revision
                :changed (vec (keep (fn [[key result]] (when-not (= 0 (:deleted result)) key))
                                    (map vector (keys writes) results)))})
      value {:revision (:revision (kv/put! server key (pad value))), :changed [key]}
      :else (let [{:keys [revision deleted]} (kv/delete! server key)]
              {:revision revision, :changed (if (zero? deleted) [] [key])}))))

(defrecord PastClient [server known]
  client/Client
  (open! [client test node]
    (let [server (db/url test node)
          oldest (enable-history! server)]
      (swap! known #(or % {:oldest oldest, :newest oldest}))
      (assoc client :server server)))

  (invoke! [_ test {:keys [f value] :as op}]
    (let [next-server #(db/url test (or (:node value) (random/one-of (:nodes test))))
          ok #(assoc op :type :ok :value %)]
      (case f
        :write (let [result (write! server (:writes value))]
                 (swap! known update :newest max (:revision result))
                 (ok (merge value result)))
        :read (ok (assoc value :found (get-at (next-server) value)))
        :replay (ok (replay next-server value))))))

(defn- generator
  "Returns a generator of writes, reads and replays. Each written value is unique. Reads and replays use both recent and old
  revisions, but only revisions that are known to exist."
  [known]
  (let [values (atom 0)
        some-key #(str prefix (random/below key-count))
        value-or-delete #(when (pos? (random/below 3)) (str (swap! values inc)))
        writes #(zipmap (repeatedly % some-key) (repeatedly value-or-delete))]
    (fn [_test _ctx]
      (let [{:keys [oldest newest]} @known
            recent (max oldest (- newest (random/below span-max)))
            old (random/between oldest newest)]
        (case (int (random/below 16))
          0 {:f :replay, :value {:from recent, :to "now"}}
          1 {:f :replay, :value {:from old, :to (min newest (+ old (random/below span-max)))}}
          (2 3 4 5) {:f :read, :value {:key (some-key)
                                       :revision (random/one-of [newest recent old])
                                       :consistency (random/one-of ["linearizable" "stale"])}}
          (6 7 8) {:f :write, :value {:writes (writes 4)}}
          {:f :write, :value {:writes (writes 1)}})))))

(defn workload
  "Returns the workload. In the final phase, the complete history is replayed from each server individually."
  [{:keys [nodes]}]
  (let [known (atom nil)]
    {:client (->PastClient nil known)
     :generator (generator known)
     :enough past/enough
     :checker (checker/compose {:history past/check, :revisions revisions/checker})
     :early-checker past/check
     :final-generator (delay (for [node nodes] {:f :replay, :value {:from (:oldest @known), :to "now", :node node}}))}))
