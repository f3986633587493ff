(ns jepsen.balsa.health.periods
  "Divides a history into periods. Within a period, the set of active faults is known and does not change. A period has:

    :start, :end  times in nanoseconds
    :faults       a map from each node to its set of faults: :kill, :pause, :slow-disk, :hung-disk or :starting (no health
                  report yet)
    :cuts         the links that are cut, each as [from to]
    :epoch        a counter that increases whenever servers may have been disturbed between two periods. If two consecutive
                  periods have the same epoch, a server that is healthy in both was also healthy between them."
  (:require [jepsen.balsa.crashes :as crashes]
            [jepsen.balsa.flushes :as flushes]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.nemesis :as nemesis]))

(def second-nanos 1000000000)

(def ^:private simple-steps
  "The nemesis operations whose effect is fully described by the resulting state of the servers and links. A rolling restart,
  for example, is excluded: the servers that it stops are running again by the time the restart completes."
  #{:kill :start :pause :resume :start-partition :stop-partition :turn-clocks :correct-clocks :transfer-leadership
    :slow-down-disks :speed-up-disks :hang-disks :release-disks})

(defn- after-step
  "Applies a nemesis record to the cluster state, and returns the new state. The record marks either the start or the
  completion of a nemesis operation."
  [state {:keys [f done? error proof servers value]}]
  (if done?
    (cond-> (-> state (update :steps dec) (assoc :servers servers))
      (= :start-partition f) (assoc :cuts (set (second value)))
      (= :stop-partition f) (assoc :cuts #{})
      (#{:slow-links :fast-links} f) (assoc :slow-links? (= :slow-links f))
      (or error (and (= :pause f) (not= (count value) (count proof)))) (assoc :failed? true))
    (cond-> (update state :steps inc)
      (or (pos? (:steps state)) (not (simple-steps f))) (update :epoch inc))))

(defn- advance
  "Returns the state after an event."
  [state {:keys [f pid servers] :as event}]
  (case f
    :initial-state (assoc state :servers servers)
    :health (update state :responded conj pid)
    :stall-begins (-> state (update :stalls inc) (update :epoch inc))
    :machine-stall (update state :stalls dec)
    (after-step state event)))

(defn- events
  "Returns the records that change the cluster state, in chronological order."
  [history]
  (let [{:keys [health initial-state machine-stall]} (group-by :f (history/observations history))]
    (sort-by :time (concat initial-state
                           (remove (comp nemesis/background :fault) (history/nemesis-ops history))
                           (map first (vals (group-by :pid health)))
                           (for [{:keys [since]} machine-stall] {:f :stall-begins, :time since})
                           machine-stall))))

(defn- certain?
  "Returns whether the cluster's state is known well enough to check. The state is uncertain during a nemesis operation or a
  machine stall, while links are slow, while a node is being replaced or repaired, and after a server or a nemesis operation
  has failed. With the :member or :wipe fault, the state is also uncertain during a proxy-based partition, because a server
  bypasses the proxies after it rejoins the cluster."
  [{:keys [faults net]} {:keys [cuts failed? servers slow-links? stalls steps]}]
  (and servers (zero? steps) (zero? stalls) (not failed?) (not slow-links?)
       (not (and (seq cuts) (= "proxies" net) (some #{:member :wipe} (keys faults))))))

(defn probes
  "Returns the completed probe writes; see jepsen.balsa.availability."
  [history]
  (remove #(= :never-ended (:error %)) (history/completions (filter #(= :probe (:f %)) history))))

(defn periods
  "Returns the periods of the history, up to the start of the last probe. Returns no periods if a server has crashed or
  logged an error."
  [test history]
  (let [last-probe (reduce max 0 (for [{:keys [f type time]} history :when (and (= :probe f) (= :invoke type))] time))
        changes (take-while #(< (:time %) last-probe) (events history))
        initial {:steps 0, :stalls 0, :epoch 0, :cuts #{}, :responded #{}, :failed? (seq (crashes/failures history))}
        states (rest (reductions advance initial changes))
        spans (partition 2 1 (concat (map :time changes) [last-probe]))]
    (for [[{:keys [cuts epoch responded servers] :as state} [start end]] (map vector states spans)
          :when (certain? test state)]
      {:start start, :end end, :epoch epoch, :cuts cuts
       :faults (update-vals servers (fn [{:keys [faults pid]}]
                                      (cond-> faults (not (responded pid)) (conj :starting))))})))

(defn healthy-majorities
  "Returns the set of the period's healthy majorities, each as a set of nodes. A majority is healthy if its servers have no
  fault and can all reach each other."
  [{:keys [cuts faults]}]
  (->> (filter (comp empty? faults) (keys faults))
       (reduce (fn [groups node] (into groups (map #(conj % node)) groups)) [#{}])
       (filter #(< (count faults) (* 2 (count %))))
       (remove (fn [group] (some #(every? group %) cuts)))
       set))

(defn coverage
  "Summarizes which faults the checked periods cover. In the result, :by-fault maps each fault to the number of checked
  periods with that fault. :not-judged lists the test's disk faults that were not active in any checked period."
  [test judged]
  (let [by-fault (frequencies (mapcat (fn [{:keys [cuts faults]}]
                                        (into (if (seq cuts) #{:partition} #{}) cat (vals faults)))
                                      judged))
        missing (remove #(contains? by-fault %) (filter flushes/faults (keys (:faults test))))]
    (cond-> {:by-fault by-fault}
      (seq missing) (assoc :not-judged (vec missing)))))

(defn describe
  "Converts a time span to its start and its duration in milliseconds, for display in the results."
  [start end]
  {:from-ms (quot start 1000000), :for-ms (quot (- end start) 1000000)})
