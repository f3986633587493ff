(ns jepsen.balsa.etcd.exclusion
  "Checks the operations of jepsen.balsa.etcd.holders. No lease expires, so a client holds its lock from the response that
  grants it until it starts to release it."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.history :as history]))

(def ^:private cases-min
  "With fewer holders that retried, or that abandoned a repeated call, a run is inconclusive."
  3)

(defn- summary
  "A holder, for the results."
  [op]
  (select-keys op [:index :value :lease :abandoned :held]))

(defn- may-have-waited?
  "Whether the holder abandoned a call while another operation may have had a key in the queue."
  [ops {:keys [abandoned held invoked] :as holder}]
  (and (seq abandoned)
       (some #(and (not= (:index holder) (:index %))
                   (= (:value holder) (:value %))
                   (< (:time (:invoked %)) (:from held))
                   (or (= :info (:type %)) (< (:time invoked) (:time %))))
             ops)))

(defn- exposed-in-etcd?
  "Whether etcd 3.5 may have deleted the holder's key. It does so for a call that is abandoned while it waits for earlier
  keys, even if the lock has been granted. Its Lock skips that wait if the key is first, but its Campaign never does."
  [workload ops {:keys [abandoned held] :as holder}]
  (if (= "jetcd-election" workload)
    (or (seq abandoned) (pos? (:repeated held)))
    (may-have-waited? ops holder)))

(defn- pairs
  "Each holder with each later one of the same name that began before it ended, and with the first that began after that."
  [holders]
  (for [same-name (vals (group-by :value holders))
        [holder & later] (take-while seq (iterate rest (sort-by (comp :from :held) same-name)))
        :let [[during after] (split-with #(< (:from (:held %)) (:to (:held holder))) later)]
        other (concat during (take 1 after))]
    [holder other]))

(defn checker
  "One holder at a time, which keeps its key, and whose revision is above that of the previous holder. Against the real
  etcd, holders that have lost their keys to its known fault are only counted, as :excused."
  [{:keys [etcd workload]} history]
  (let [ops (filter #(= :hold (:f %)) (history/completions history))
        holders (filter :held ops)
        excused? (fn [holder] (and etcd (exposed-in-etcd? workload ops holder)))
        [excused lost] ((juxt filter remove) excused? (remove (comp :kept? :held) holders))
        violations (fn [wrong?]
                     (for [[holder other :as pair] (pairs holders)
                           :when (and (wrong? (:held holder) (:held other)) (not-any? (set excused) pair))]
                       (mapv summary pair)))
        retried (count (filter (comp seq :abandoned) holders))
        repeated (count (filter (comp pos? :repeated :held) holders))]
    (checker/verdict (<= cases-min (min retried repeated))
                     (cond-> {:holders (count holders), :retried retried, :repeated repeated}
                       etcd (assoc :excused (count excused)))
                     {:two-holders (violations #(< (:from %2) (:to %1)))
                      :revision-not-increasing (violations #(<= (:revision %2) (:revision %1)))
                      :released-without-unlock (map summary lost)})))
