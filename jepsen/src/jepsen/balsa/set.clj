(ns jepsen.balsa.set
  "The grow-only set workload, in which every acknowledged element must appear in every later read. Elements are numbers, and
  are added in two ways: :add appends the element to the set's shared key by compare-and-set, and :create stores the element
  under a new key. A new set starts when the current one is full. Some reads take a backup, and read the set from that
  backup."
  (:require [clojure.string :as str]
            [jepsen.balsa.backup :as backup]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.linearizable :as linearizable]
            [jepsen.balsa.random :as random]))

(def ^:private attempts-max 10)
(def ^:private elements-per-set 500)
(def ^:private reads-per-backup 50)
(def ^:private reads-per-first-backup 3)

(defn- set-of
  "Returns the index of the set that an element belongs to."
  [element]
  (quot element elements-per-set))

(defn- elements
  "Parses the value of a set's shared key into its elements, in insertion order."
  [value]
  (when-not (str/blank? value)
    (map parse-long (str/split value #" "))))

(defrecord SetClient [server url backed-up?]
  client/Client
  (open! [client test node]
    (assoc client :server (client/server test node) :url (db/url test node)))

  (invoke! [_ _test {:keys [f value] :as op}]
    (case f
      :add (let [add #(str/join " " (remove nil? [% value]))
                 written (some (fn [_] (kv/swap-value! server (str "set" (set-of value)) add)) (range attempts-max))]
             (assoc op :type (if written :ok :fail)))
      :create (let [written (kv/put! server (str "set" (set-of value) "-" value) (str value) {:if-none-match true})]
                (assoc op :type (if (:conflict written) :fail :ok)))
      :read (let [[s] value
                  alone-prefix (str "set" s "-")
                  saved (when (:backup? op) (backup/take! url))
                  alone (map parse-long (vals (if saved
                                                (filter #(str/starts-with? (key %) alone-prefix) saved)
                                                (kv/scan server alone-prefix))))
                  together (elements (if saved (saved (str "set" s)) (:found (kv/get server (str "set" s)))))]
              (when saved
                (reset! backed-up? true))
              (assoc op :type :ok :value [s (vec (concat together alone))])))))

(defn- judge-read
  "Returns the anomalies in one read, as lists of elements:
    :lost        missing, although acknowledged before the read began
    :unexpected  present, although never added or added only by a failed operation
    :duplicated  present more than once"
  [acknowledged possible {[s elements] :value, :keys [invoked]}]
  (let [seen (set elements)
        before (for [[element index] (acknowledged s) :when (< index (:index invoked))] element)]
    {:lost (vec (sort (remove seen before)))
     :unexpected (vec (sort (remove possible seen)))
     :duplicated (vec (for [[element times] (frequencies elements) :when (< 1 times)] element))}))

(defn check-set
  "Checks each read against the added elements. Any anomaly makes the result invalid. Without anomalies, the result is valid
  if each set was read after its last acknowledged add, and otherwise :unknown."
  [_test history]
  (let [{reads :read, :as by-f} (group-by :f (history/completions history))
        reads (filter #(= :ok (:type %)) reads)
        adds (mapcat by-f [:add :create])
        of-type (fn [type] (filter #(= type (:type %)) adds))
        acknowledged (update-vals (group-by (comp set-of :value) (of-type :ok)) #(map (juxt :value :index) %))
        possible (set (map :value (concat (of-type :ok) (of-type :info))))
        wrong (for [read reads
                    :let [found (judge-read acknowledged possible read)]
                    :when (some seq (vals found))]
                (merge found (select-keys read [:backup?])))
        last-read (reduce (fn [last-read {[s] :value, :keys [invoked]}]
                            (update last-read s (fnil max -1) (:index invoked)))
                          {} reads)]
    (cond-> {:valid? (cond
                       (seq wrong) false
                       (every? (fn [[s added]] (every? #(< (second %) (last-read s -1)) added)) acknowledged) true
                       :else :unknown)
             :acknowledged (count (of-type :ok))
             :reads (count reads)}
      (some :backup? wrong) (assoc :wrong-backups (count (filter :backup? wrong)))
      (seq wrong) (assoc :wrong-reads (count wrong), :first-wrong (first wrong)))))

(defn check-backups
  "Returns a checker result that is valid if at least one backup succeeded, and :unknown otherwise. The contents of backups
  are checked by check-set."
  [_test history]
  (let [taken (count (filter #(and (:backup? %) (= :ok (:type %))) history))]
    (checker/verdict (pos? taken) {:count taken} {})))

(defn- generator
  "Returns a generator of adds with unique elements, and occasional reads. Until the first backup has succeeded, a larger
  share of the reads use a backup, because a run without a successful backup is inconclusive."
  [element backed-up?]
  (fn [_test _ctx]
    (case (int (random/below 10))
      0 {:f :read, :value [(set-of @element) nil]
         :backup? (zero? (random/below (if @backed-up? reads-per-backup reads-per-first-backup)))}
      (1 2 3) {:f :add, :value (swap! element inc)}
      {:f :create, :value (swap! element inc)})))

(defn workload
  "Returns the workload. The final phase reads each set a few times, and the last set also from a backup."
  [{:keys [nodes]}]
  (let [element (atom 0)
        backed-up? (atom false)]
    {:client (->SetClient nil nil backed-up?)
     :generator (generator element backed-up?)
     :enough check-backups
     :checker (checker/compose {:set check-set, :backups check-backups, :linearizable linearizable/checker})
     :final-generator (delay (cons {:f :read, :value [(set-of @element) nil], :backup? true}
                                   (for [s (range (inc (set-of @element))), _ nodes]
                                     {:f :read, :value [s nil]})))}))
