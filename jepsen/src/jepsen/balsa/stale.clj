(ns jepsen.balsa.stale
  "The stale read workload. A read may be outdated, but its response includes a revision, and must show the key's exact state
  at that revision. A read must also never reflect a write that began after the read had ended."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.linearizable :as linearizable]
            [jepsen.balsa.random :as random]))

(def ^:private keys-max 10)

(defrecord StaleClient [server]
  client/Client
  (open! [client test node]
    (assoc client :server (db/url test node)))

  (invoke! [_ _test {[k v] :value, :as op}]
    (case (:f op)
      :read (assoc op :type :ok :value [k (some-> (kv/get server k "stale") :found parse-long)])
      :write (do (kv/put! server k (str v))
                 (assoc op :type :ok)))))

(defn- complaint
  "Returns a keyword that names the anomaly in one stale read, or nil if the read is correct. `writes` holds the writes to
  the read's key, as a sorted map from revision to write."
  [writes {:keys [revision found mod-revision end]}]
  (let [[newest write] (first (rsubseq writes <= revision))]
    (cond
      (and write (< end (:start write))) :from-the-future
      (and newest (or (nil? found) (< mod-revision newest))) :older-than-it-says
      (and found (< revision mod-revision)) :newer-than-it-says
      (and found (= mod-revision newest) (not= found (:value write))) :another-value)))

(defn check-stale
  "Checks stale reads against the writes whose revisions are known."
  [_test history]
  (let [{:keys [get put]} (group-by :f (filter #(= :ok (:type %)) (history/calls history)))
        writes (reduce (fn [writes {:keys [key mod-revision] :as write}]
                         (update writes key (fnil assoc (sorted-map)) mod-revision write))
                       {} put)
        reads (filter #(= "stale" (:asked %)) get)
        wrong (for [{:keys [key] :as read} reads
                    :let [why (complaint (writes key (sorted-map)) read)]
                    :when why]
                [why read])
        newest-before (fn [{:keys [key start]}]
                        (some (fn [[revision write]] (when (< (:end write) start) revision))
                              (rseq (writes key (sorted-map)))))
        old (filter #(< (or (:mod-revision %) 0) (or (newest-before %) 0)) reads)]
    (cond-> {:valid? (cond (seq wrong) false (seq reads) true :else :unknown)
             :reads (count reads)
             :old (count old)}
      (seq wrong) (assoc :wrong (count wrong), :first-wrong (first wrong)))))

(defn- generator
  "Returns a generator of writes with unique values, and twice as many reads."
  []
  (let [values (atom 0)]
    (fn [_test _ctx]
      (let [k (str "s" (random/below keys-max))]
        (if (zero? (random/below 3))
          {:f :write, :value [k (swap! values inc)]}
          {:f :read, :value [k nil]})))))

(defn workload
  "Returns the workload. Outdated reads are allowed, and are counted."
  [_opts]
  {:client (->StaleClient nil)
   :generator (generator)
   :checker (checker/compose {:stale check-stale, :linearizable linearizable/checker})
   :final-generator (for [i (range keys-max)] {:f :read, :value [(str "s" i) nil]})})
