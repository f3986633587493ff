(ns jepsen.balsa.etcd.exclusion
  "Checks the operations of jepsen.balsa.etcd.holders. Leases never expire in those workloads, so a client holds a lock from
  the moment the grant arrives until the client starts to release the lock."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.history :as history]))

(def ^:private cases-min
  "A run is conclusive only if at least this many holders had to retry their acquisition, and at least this many holders had
  a failure among their repeated calls. A repeated call is an acquisition request that a holder sends again while holding the
  lock."
  3)

(defn- summary
  "Returns the fields of a holder's operation that are included in the results."
  [op]
  (select-keys op [:index :value :lease :abandoned :held]))

(defn- may-have-waited?
  "Returns whether one of this holder's failed attempts may have waited in the lock's queue behind another client. Two
  conditions must hold: an attempt failed, and another operation on the same lock may have been in progress during the
  acquisition."
  [ops {:keys [abandoned held invoked] :as holder}]
  (and (seq abandoned)
       (some #(and (not= (:index holder) (:index %))
                   (= (:value holder) (:value %))
                   (< (:time (:invoked %)) (:from held))
                   (or (= :info (:type %)) (< (:time invoked) (:time %))))
             ops)))

(defn- exposed-in-etcd?
  "Returns whether a bug in etcd 3.5 may have deleted the holder's key. Calls with the same lease share one key in the lock's
  queue. If one call is cancelled while it waits for its turn, etcd deletes that key, even if another of those calls has
  acquired the lock. Lock skips the waiting step if its key is first in the queue. Campaign never skips that step, so any
  cancelled Campaign call can trigger the bug."
  [workload ops {:keys [abandoned held] :as holder}]
  (if (= "jetcd-election" workload)
    (or (seq abandoned) (pos? (:repeated held)))
    (may-have-waited? ops holder)))

(defn- pairs
  "Returns the pairs of holders to compare. Both holders in a pair held the same lock. A holder is paired with each holder
  that started during its holding period, and with the first holder that started after that period."
  [holders]
  (for [same-name (vals (group-by :value holders))
        [holder & later] (take-while seq (iterate rest (sort-by (comp :from :held) same-name)))
        :let [[during after] (split-with #(< (:from (:held %)) (:to (:held holder))) later)]
        other (concat during (take 1 after))]
    [holder other]))

(defn checker
  "Checks that each lock has one holder at a time, that a holder keeps its key, and that each holder's revision exceeds the
  previous holder's. In a run against the real etcd, a known bug can delete a holder's key; see exposed-in-etcd?. If that bug
  may explain a lost key, the holder is counted as :excused and is not reported."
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
