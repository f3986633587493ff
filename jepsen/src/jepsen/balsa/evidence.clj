(ns jepsen.balsa.evidence
  "Decides whether a history has enough evidence to be called valid: each kind of fault must have taken effect, the leader
  must have changed if the faults can depose a leader, and clients must have been served afterwards. Further records never
  make a conclusive history inconclusive, so a run can stop as soon as its history is conclusive."
  (:require [jepsen.balsa.history :as history]))

(def more-time-max-s
  "How long an inconclusive run may continue past its time limit."
  120)

(def ^:private successes-min 10)

(defn- expects-leader-change?
  "Returns whether one of the test's faults can depose a leader. Pauses, partitions and hung disks can do so only with at
  least three servers, because the other servers must form a majority."
  [{:keys [faults nodes]}]
  (some (cond-> #{:kill :kill-all :quorum :restart :transfer :power :power-held :lag}
          (< 2 (count nodes)) (conj :pause :stale-leader :partition :hung-disk))
        (keys faults)))

(defn leader-changes
  "Returns the history records that show a new leader. A record shows a new leader if its :leader-term is higher than every
  earlier :leader-term. Omits the initial leader, and any change before the first fault."
  [history]
  (let [start (:index (first (filter :fault history)) -1)]
    (->> (filter :leader-term history)
         (reduce #(if (< (:leader-term (peek %1) -1) (:leader-term %2)) (conj %1 %2) %1) [])
         rest
         (filter #(< start (:index %))))))

(defn- lacking-service
  "Checks that clients were served after the given history index. At least successes-min of the `successes` must have begun
  after the index, and they must include every kind of operation that succeeded before the index. Returns a message that
  describes the shortfall, or nil."
  [successes index]
  (let [before (filter #(< (:index %) index) successes)
        after (filter #(< index (:index (:invoked %))) successes)
        stopped (remove (set (map :f after)) (distinct (map :f before)))]
    (cond
      (< (count after) successes-min) (str "fewer than " successes-min " operations succeeded after the faults")
      (seq stopped) (str "these operations never succeeded after the faults: " (vec stopped)))))

(defn checker
  "Counts successful operations, confirmed faults and leader changes, and returns :unknown if there are too few. Each kind of
  fault must have taken effect, and the leader must have changed if a change is expected. Clients must have been served again
  after those events; see lacking-service. That check ignores operations marked :final?. The total number of successes must
  also reach the test's :successes-min, if set."
  [test history]
  (let [successes (filter #(and (= :ok (:type %)) (not= :probe (:f %))) (history/completions history))
        faults (filter (comp seq :proof) (history/nemesis-ops history))
        changes (leader-changes history)
        by-kind (group-by :fault faults)
        required (cond-> (mapv #(first (get by-kind %)) (keys (:faults test)))
                   (expects-leader-change? test) (conj (first changes)))
        why (cond
              (not-every? #(contains? by-kind %) (keys (:faults test))) "a kind of fault was never confirmed"
              (some nil? required) "the leader never changed"
              (< (count successes) (:successes-min test 0)) (str "fewer than " (:successes-min test) " operations succeeded")
              (seq required) (lacking-service (remove (comp :final? :invoked) successes)
                                              (apply max (map :index required))))]
    (cond-> {:valid? (if why :unknown true)
             :successes (count successes)
             :faults (count faults)
             :by-fault (into (sorted-map) (for [kind (keys (:faults test))] [kind (count (by-kind kind))]))
             :leader-changes (count changes)}
      why (assoc :why why))))
