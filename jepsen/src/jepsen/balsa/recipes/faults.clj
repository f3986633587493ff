(ns jepsen.balsa.recipes.faults
  "Faults that affect the test applications instead of the servers. These faults are injected concurrently with the server
  faults. A fault is [stage kind]: the stage is the application's current activity, and the kind is the disruption. For
  example, [:holding :pause] pauses an application while it holds a lock. The fault is recorded as :fault in the operation's
  value."
  (:require [jepsen.balsa.client :as client]
            [jepsen.balsa.history :as history]))

(def ^:private gap-ns
  "The pause between two scheduled faults."
  1500000000)

(def more-time-s
  "How long a run may exceed its time limit, so that each fault can take effect even on a slow machine."
  360)

(defn possible
  "Returns the subset of the faults that the test can inject. The kinds :cut and :drop disconnect an application at its load
  balancer, so they require --via proxy. The kind :outage waits for the servers to lose their quorum, so it requires that
  nemesis."
  [{:keys [via], server-faults :faults} faults]
  (filterv #(case (second %)
              (:cut :drop) (= "proxy" via)
              :outage (contains? server-faults :quorum)
              true)
           faults))

(defn schedule
  "Returns a schedule that cycles through the faults, one at a time. `effective?` takes a completed operation, and returns
  whether the operation's fault took effect. Each fault is repeated until it takes effect."
  [faults effective?]
  {:effective? effective?, :state (atom {:due 0, :faults (cycle faults)})})

(defn with-next
  "Calls `invoke` with the operation, and returns the result. If the schedule's next fault is due, first replaces the
  operation's value with {:fault fault}. No fault is due while another scheduled fault is running, or for gap-ns afterwards."
  [{:keys [state effective?]} op invoke]
  (let [{:keys [due faults] :as before} @state]
    (if (and (<= due (history/now)) (compare-and-set! state before (assoc before :due Long/MAX_VALUE)))
      (try
        (let [op (assoc op :value {:fault (first faults)})
              done (client/with-errors op (invoke op))]
          (when (effective? done)
            (swap! state update :faults rest))
          done)
        (finally (swap! state assoc :due (+ (history/now) gap-ns))))
      (invoke op))))

(defn checker
  "Returns a checker whose result is invalid if an application crashed. Otherwise, the result is valid if each fault in
  `required` has had an effect, and :unknown if not. Faults that the test cannot inject are not required."
  [required effective?]
  (fn [test history]
    (let [done (history/completions history)
          fault (comp :fault :value)
          shown (frequencies (map fault (filter (every-pred fault effective?) done)))
          missing (remove #(contains? shown %) (possible test required))
          crashes (filter #(and (= :killed (:error %)) (not= :kill (second (fault %)))) done)]
      (cond-> {:valid? (cond (seq crashes) false (seq missing) :unknown :else true), :shown shown}
        (seq missing) (assoc :not-shown (vec missing))
        (seq crashes) (assoc :crashed (first crashes))))))
