(ns jepsen.balsa.etcd.exclusion
  "Checks the operations of jepsen.balsa.etcd.holders. No lease expires, so a client holds a lock from the response that
  grants the lock until the start of the release."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.history :as history]))

(def ^:private cases-min
  "For a conclusive run, at least this many holders must have retried their acquisition. At least this many must also have
  repeated the call while holding the lock, and seen that repeated call fail."
  3)

(defn- summary
  "Returns the fields of a holder that the results show."
  [op]
  (select-keys op [:index :value :lease :abandoned :held]))

(defn- may-have-waited?
  "Returns whether one of the holder's attempts failed, and another operation on the same lock may have been in the queue
  while the holder was acquiring it."
  [ops {:keys [abandoned held invoked] :as holder}]
  (and (seq abandoned)
       (some #(and (not= (:index holder) (:index %))
                   (= (:value holder) (:value %))
                   (< (:time (:invoked %)) (:from held))
                   (or (= :info (:type %)) (< (:time invoked) (:time %))))
             ops)))

(defn- exposed-in-etcd?
  "Returns whether etcd 3.5 may have deleted the holder's key. etcd does so when a call is cancelled while it waits for
  earlier keys, even if another call with the same lease has been granted the lock. The Lock call skips that wait if its key
  is first in the queue, but the Campaign call never does."
  [workload ops {:keys [abandoned held] :as holder}]
  (if (= "jetcd-election" workload)
    (or (seq abandoned) (pos? (:repeated held)))
    (may-have-waited? ops holder)))

(defn- pairs
  "Returns pairs of holders of the same lock: each holder with every later one that overlaps it, and with the first that
  does not."
  [holders]
  (for [same-name (vals (group-by :value holders))
        [holder & later] (take-while seq (iterate rest (sort-by (comp :from :held) same-name)))
        :let [[during after] (split-with #(< (:from (:held %)) (:to (:held holder))) later)]
        other (concat during (take 1 after))]
    [holder other]))

(defn checker
  "Checks that each lock has one holder at a time, that a holder keeps its key, and that each holder's revision exceeds the
  previous holder's. Against the real etcd, holders that lost their keys to the bug described in exposed-in-etcd? are counted
  as :excused instead of being reported."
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
