(ns jepsen.balsa.schedule
  "Decides when faults begin and end, and records their steps. A step is a nemesis operation that starts or ends a fault.
  Most faults are short, but a lasting fault stays active for lasting-ms. Background faults, which are listed in
  nemesis/background, leave the servers healthy."
  (:require [jepsen.balsa.db :as db]
            [jepsen.balsa.evidence :as evidence]
            [jepsen.balsa.flushes :as flushes]
            [jepsen.balsa.health.attribution :as attribution]
            [jepsen.balsa.health.liveness :as liveness]
            [jepsen.balsa.health.observer :as observer]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.progress :as progress]
            [jepsen.balsa.random :as random])
  (:import (java.util.concurrent Semaphore)))

(defn- attempt
  "Returns (f op), or the operation with an :error if f throws."
  [op f]
  (try
    (f op)
    (catch Throwable failure
      (merge op {:error (str failure)} (select-keys (ex-data failure) [:anomaly?])))))

(defn- apply!
  "Performs one step (nemesis operation) of a fault, and records the step's start and result. Steps run one at a time. A
  step's result may include an :await function, which waits for proof that the fault took effect. Other steps may run during
  that wait."
  [{:keys [db history] :as test} fault step]
  (let [op (history/record! history (merge {:process :nemesis, :type :info, :fault fault, :value nil} step))
        {:keys [await] :as done} (locking db (attempt op #(nemesis/invoke! test %)))
        _ (progress/log! test (progress/fault done))
        done (cond-> (dissoc done :await)
               await (attempt #(assoc % :proof (await))))]
    (observer/record-with-servers! test (assoc done :done? true))))

(def ^:private served-between-faults
  "The number of operations that must succeed between faults. With fewer, a run on a slow machine would test little."
  30)

(defn- await-service
  "Waits for a leader, and then for a number of successful client operations (served-between-faults). Returns early if
  (running?) becomes false."
  [{:keys [history] :as test} running?]
  (while (and (running?) (not (db/leader test)))
    (Thread/sleep 50))
  (let [start (count @history)
        served #(count (filter (fn [{:keys [type f]}] (and (= :ok type) (not= :probe f))) (subvec @history start)))]
    (while (and (running?) (< (served) served-between-faults))
      (Thread/sleep 50))))

(def ^:private lasting-ms
  "The duration of a lasting fault: long enough for the liveness and attribution checkers to evaluate the fault."
  16000)

(defn- lasting-number
  "Decides whether this round (repetition) of the fault is lasting, that is, stays active for lasting-ms. If so, returns half
  the round number. Otherwise, returns nil. The faults :slow-disk and :hung-disk use the result to vary their target, and
  :slow-disk also varies its delay. Each of these two faults is lasting in every round until confirm! has recorded its
  effect, and afterwards in every second round. With --lasting, all other faults are lasting in every second round, unless
  they are in nemesis/background."
  [{:keys [db lasting]} fault round]
  (when (if (flushes/faults fault)
          (or (even? round) (not (@(:confirmed db) fault)))
          (and lasting (even? round) (not (nemesis/background fault))))
    (quot round 2)))

(defn- at-leader?
  "Returns whether the fault that is about to start should target the leader, to force the run's first leader change. Two
  conditions must hold: the leader has not changed yet, and no other fault holds a permit of the :room semaphore. The second
  condition is met if a permit is still free, or if this fault is lasting. A lasting fault holds both permits itself."
  [{:keys [db history]} lasting]
  (and (or lasting (pos? (Semaphore/.availablePermits (:room db))))
       (empty? (evidence/leader-changes @history))))

(defn- confirm!
  "Marks the fault as confirmed if it has had an effect. For :slow-disk and :hung-disk, the liveness and attribution checkers
  must also have evaluated the fault."
  [{:keys [db history] :as test} fault]
  (when (and (not (@(:confirmed db) fault))
             (some #(and (= fault (:fault %)) (seq (:proof %))) @history)
             (or (not (flushes/faults fault))
                 (not-any? #{fault} (mapcat #(:not-judged (% test @history)) [liveness/checker attribution/checker]))))
    (swap! (:confirmed db) conj fault)))

(defn- yields?
  "Returns whether this fault should wait so that another fault can run. A fault waits if it is confirmed (has had an effect)
  and a competing fault is not yet confirmed. Faults wait only if more than two kinds of fault compete for the two permits of
  the :room semaphore."
  [{:keys [db faults]} fault]
  (let [confirmed @(:confirmed db)
        competing (set (remove nemesis/background (keys faults)))]
    (and (< 2 (count competing)) (competing fault) (confirmed fault) (not-every? confirmed competing))))

(defn run-fault!
  "Starts and ends one kind of fault repeatedly, until (running?) is false. The :room semaphore ensures that at most two
  faults are active at a time, not counting background faults. After a fault ends, its permits are released only once client
  operations succeed again."
  [{:keys [db] :as test} fault running?]
  (let [[begin end] (nemesis/faults fault)
        ^Semaphore room (:room db)
        wait! (fn [low high]
                (let [until (+ (System/currentTimeMillis) (random/between low high))]
                  (while (and (running?) (< (System/currentTimeMillis) until))
                    (Thread/sleep 20))))]
    (wait! 500 2000)
    (doseq [round (range) :while (running?)
            :let [lasting (when end (lasting-number test fault round))
                  ;; :brief-cuts runs alone, because ending each of its cuts would also heal a concurrent partition.
                  permits (int (cond (nemesis/background fault) 0, (or lasting (= :brief-cuts fault)) 2, :else 1))
                  ;; These faults need all servers up, so they start alone. Another fault may then overlap them.
                  start-permits (int (if (#{:member :wipe :damage :lag :snapshot} fault) 2 permits))]]
      (when (pos? start-permits) ; A fair semaphore would queue even a request for zero permits.
        (.acquire room start-permits))
      (let [refused? (try
                       (when-let [begun (try
                                          (when (running?)
                                            (apply! test fault (cond-> {:f begin, :round round}
                                                                 lasting (assoc :lasting lasting)
                                                                 (at-leader? test lasting) (assoc :at-leader? true))))
                                          (finally (.release room (int (- start-permits permits)))))]
                         (let [refused? (= :refused (:value begun))]
                           (when end
                             (when-not refused?
                               (if lasting (wait! lasting-ms lasting-ms) (wait! 1500 5000)))
                             (apply! test fault {:f end}))
                           (when (pos? permits)
                             (await-service test running?))
                           refused?))
                       (finally (.release room permits)))]
        (if refused?
          (wait! 200 500)
          (wait! 1500 4000))
        (confirm! test fault)
        (while (and (running?) (yields? test fault))
          (wait! 100 1000))))))
