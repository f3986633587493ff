(ns jepsen.balsa.recipes.exclusion
  "Checks the guarantees that locks, elections and semaphores have in common. A grant is one acquisition of a lock, of
  leadership or of a permit. A completed :hold operation has the grant's :key, the holder's :writes, and the times at which
  the grant was requested (:asked), acquired (:got) and released (:gave). All times are from the harness's clock. The
  comparisons are conservative: a delay can hide a safety violation, but cannot cause a false alarm."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.spans :as spans]))

(def expiry-ms
  "The time within which an unrenewed lease must expire. Time counts only while the cluster is available. The value is at
  least twice the TTL of every workload that uses this checker."
  10000)

(defn rejected?
  "Returns whether the servers rejected a write because the writer's grant had ended."
  [{:keys [type revision]}]
  (and (= :ok type) (nil? revision)))

(defn confirmed?
  "Returns whether the client reported the grant as alive before at least one of its writes."
  [{:keys [writes]}]
  (some :alive? writes))

(defn certain-time
  "Returns [begin end key] for the interval in which a client certainly considered its grant alive. Before each write, the
  client reports whether the grant is alive (:alive?). The interval runs from the acquisition to the start of the last write
  that is marked :alive?."
  [{:keys [key got writes]}]
  [got (reduce max got (map :asked (filter :alive? writes))) key])

(defn- unnoticed?
  "Returns whether a grant ended without the client noticing in time: the client reported the grant as alive, but a write was
  rejected less than a sixth of the TTL later. That must not happen, because the client treats a lease as lost after 2/3 of
  the TTL. Even if both clocks drift by 10%, the server then keeps the lease for a further 0.9 - 2/3 * 1.1 = 1/6 of the TTL."
  [ttl-ms {:keys [alive? asked answered] :as write}]
  (and alive? (rejected? write) (< (- answered asked) (* ttl-ms (- 9/10 (* 2/3 11/10)) 1000000))))

(defn- ended-early?
  "Returns whether the servers rejected a write before the grant's expiry time, as reported by Lease.remaining(). Ignores
  writes made after the client was closed."
  [{:keys [writes]}]
  (let [promised (reduce max 0 (for [{:keys [asked remaining]} writes :when (some-> remaining pos?)] (+ asked remaining)))]
    (some #(and (rejected? %) (not (:closed? %)) (< (:answered %) promised)) writes)))

(defn- blocked?
  "Returns whether an acquisition failed with an unexpected error, or took longer than expiry-ms. The duration is measured
  from the request or from the last kill of an application, whichever is later. It excludes the time in which the servers did
  not respond (:stalled). Use this function only for the final phases. In those phases, the only legitimate cause of a long
  wait is a killed client's unexpired lease."
  [tries {:keys [error asked got stalled] :or {stalled 0}}]
  (let [kills (for [{:keys [gave time value]} tries :when (= :kill (second (:fault value)))]
                (or gave time))
        all-dead (reduce max asked (filter #(< % got) kills))]
    (or (not (contains? #{nil :lock_held :deadline} error))
        (< (* expiry-ms 1000000) (- got all-dead stalled)))))

(defn check
  "Checks a history for violations of mutual exclusion. The function `anomalies` finds additional, recipe-specific
  violations. Its argument is a map with three entries: all acquisition attempts (:tries), the successful attempts (:holds),
  and the successful reads of the servers' state (:looks). A history without violations is valid if all final reads succeeded
  and the servers rejected at least one write from a holder whose grant had ended. Otherwise, the result is :unknown."
  [{:keys [permits ttl-ms]} anomalies history]
  (let [{tries :hold, looks :look} (group-by :f (history/completions history))
        tries (concat tries (keep :again tries))
        ok? #(= :ok (:type %))
        holds (filter ok? tries)
        last-looks (filter #(= :none (:value (:invoked %))) looks)
        looks (filter ok? looks)
        with-write (fn [wrong?] (filter #(some wrong? (:writes %)) holds))
        rejected (count (filter rejected? (mapcat :writes holds)))]
    (checker/verdict
     (and (pos? rejected) (every? ok? last-looks))
     {:held (count holds), :late-writes-refused rejected}
     (merge {:too-many-holders (spans/crowds permits (map certain-time (filter confirmed? holds)))
             :given-twice (for [[key n] (frequencies (map :key holds)) :when (< 1 n)] key)
             :ended-unnoticed (with-write #(unnoticed? ttl-ms %))
             :ended-early (filter ended-early? holds)
             :revived (filter #(some :alive? (drop-while :alive? (:writes %))) holds)
             :alive-after-close (with-write (every-pred :closed? :alive?))
             :unreported-loss (filter :unreported-loss? holds)
             :blocked (filter #(and (:last? (:value %)) (:got %) (blocked? tries %)) tries)
             :never-back (filter seq (map :value (filter ok? last-looks)))
             :hangs (filter #(= :silent (:error %)) tries)}
            (anomalies {:tries tries, :holds holds, :looks looks})))))
