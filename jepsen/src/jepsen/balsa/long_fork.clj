(ns jepsen.balsa.long-fork
  "Keys in small groups, each written once and alone, while others look at a whole group. Of two looks, one has seen all that
  the other one has: else they saw two writes in opposite orders, which no single store shows."
  (:require [clojure.set :as set]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.revisions :as revisions]))

(def ^:private group-size 5)

(defn- prefix
  "Of a group's keys."
  [group]
  (str "fork/" group "/"))

(defn- seen
  "Which members of its group a read has found."
  [items]
  (into (sorted-set) (map (comp parse-long :value)) items))

(defrecord LongForkClient [server]
  client/Client
  (open! [client test node]
    (assoc client :server (client/server test node)))

  (invoke! [_ _test {[group member] :value, :as op}]
    (case (:f op)
      :write (do (kv/put! server (str (prefix group) member) (str member))
                 (assoc op :type :ok))
      :read (let [{:keys [results]} (kv/txn! server {:then (for [member (range group-size)]
                                                             {:get {:key (str (prefix group) member)}})})]
              (assoc op :type :ok :value [group (seen (remove nil? results))]))
      :read-page (assoc op :type :ok :value [group (seen (:items (kv/page server (prefix group) 1000)))]))))

(defn- fork
  "Two reads of a group of which each has seen what the other one has not, or nil."
  [reads]
  (let [members (comp second :value)]
    (first (remove (fn [[fewer more]] (set/subset? (members fewer) (members more)))
                   (partition 2 1 (sort-by (comp count members) reads))))))

(defn- late
  "Reads that have not seen what was acknowledged before they began."
  [writes reads]
  (let [acknowledged (update-vals (group-by (comp first :value) writes) #(map (juxt (comp second :value) :index) %))]
    (for [{[group members] :value, :keys [invoked], :as read} reads
          :when (some (fn [[member index]] (and (< index (:index invoked)) (not (contains? members member))))
                      (acknowledged group))]
      read)))

(defn check-long-fork
  "Holds the reads of each group to each other, and to the writes before them."
  [_test history]
  (let [{:keys [write read read-page]} (group-by :f (filter #(= :ok (:type %)) (history/completions history)))
        reads (concat read read-page)
        show #(dissoc % :invoked :calls)
        forks (keep fork (vals (group-by (comp first :value) reads)))
        late (late write reads)
        partly (count (filter #(< 0 (count (second (:value %))) group-size) reads))]
    (cond-> {:valid? (cond (or (seq forks) (seq late)) false (pos? partly) true :else :unknown)
             :reads (count reads)
             :amid-the-writes partly}
      (seq forks) (assoc :fork (mapv show (first forks)))
      (seq late) (assoc :late (show (first late))))))

(defn- generator
  "Writes of one member after the other, and reads of the groups that are being written."
  [writes]
  (fn [_test _ctx]
    (let [group (fn [n] (quot n group-size))]
      (case (int (random/below 3))
        0 (let [n (dec (swap! writes inc))] {:f :write, :value [(group n) (mod n group-size)]})
        1 {:f :read, :value [(group (max 0 (- @writes (random/below group-size)))) nil]}
        2 {:f :read-page, :value [(group (max 0 (- @writes (random/below group-size)))) nil]}))))

(defn workload
  "At the end the last groups are read again, each at several servers."
  [{:keys [nodes]}]
  (let [writes (atom 0)]
    {:client (->LongForkClient nil)
     :generator (generator writes)
     :checker (checker/compose {:long-fork check-long-fork, :revisions revisions/checker})
     :early-checker check-long-fork
     :final-generator (delay (for [group (take-last 20 (range (inc (quot @writes group-size)))), _ nodes]
                               {:f :read, :value [group nil]}))}))
