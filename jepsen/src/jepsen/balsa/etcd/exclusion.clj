(ns jepsen.balsa.etcd.exclusion
  "Checks the operations of jepsen.balsa.etcd.holders. Leases never expire in those workloads, so a client holds a lock from
  the moment it receives the grant until it starts to release the lock."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.history :as history]))

(def ^:private cases-min
  "A run is conclusive only if at least this many holders had to retry their acquisition, and at least this many holders had
  a repeated call fail while they held the lock."
  3)

(defn- summary
  "Returns the fields of a holder's operation that are included in the results."
  [op]
  (select-keys op [:index :value :lease :abandoned :held]))

(defn- may-have-waited?
  "Returns whether one of this holder's failed attempts may have waited in the lock's queue behind another client. This is
  the case if an attempt failed, and another operation on the same lock may have been in progress during the acquisition."
  [ops {:keys [abandoned held invoked] :as holder}]
  (and (seq abandoned)
       (some #(and (not= (:index holder) (:index %))
                   (= (:value holder) (:value %))
                   (< (:time (:invoked %)) (:from held))
                   (or (= :info (:type %)) (< (:time invoked) (:time %))))
             ops)))

(defn- exposed-in-etcd?
  "Returns whether a bug in etcd 3.5 may have deleted the holder's key. If a call is cancelled while it waits for earlier
  keys in the queue, etcd deletes the call's key, even if another call with the same lease has been granted the lock. A Lock
  call is affected only if its key is not first in the queue. A Campaign call always enters the wait, so it can be affected
  at any position."
  [workload ops {:keys [abandoned held] :as holder}]
  (if (= "jetcd-election" workload)
    (or (seq abandoned) (pos? (:repeated held)))
    (may-have-waited? ops holder)))

(defn- pairs
  "Returns the pairs of holders to compare. Each holder is paired with every later holder of the same lock that overlaps it
  in time, and with the first later holder that does not overlap it."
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
