(ns jepsen.balsa.client-lock-test
  "Tests the checker of the Java client's locks and elections on small histories. Times are in milliseconds."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.histories :refer [in-turn]]
            [jepsen.balsa.recipes.lock :as lock]))

(defn- nanos "Converts milliseconds to nanoseconds." [ms] (* 1000000 ms))

(defn- write
  "Returns a write at this time, with `remaining` ms left on the lease. A nil revision means that the write was rejected."
  [at remaining revision & {:as more}]
  (merge {:type :ok, :asked (nanos at), :answered (nanos (inc at)), :alive? (pos? remaining), :remaining (nanos remaining)
          :revision revision}
         more))

(defn- hold
  "Returns an operation that acquired the lock with this fencing token at this time."
  [token got writes & {:as more}]
  [:ok :hold {} (merge {:type :ok, :key token, :asked 0, :got (nanos got), :writes writes} more)])

(def ^:private paused (hold 1 0 [(write 1 2000 2) (write 4000 0 nil)]))

(defn- verdict
  "Returns the checker's verdict for these operations: true, :unknown, or the set of the kinds of anomaly found."
  [ops]
  (let [result (lock/check-lock {} (apply in-turn ops))]
    (or (:valid? result) (set (keys (dissoc result :valid? :held :late-writes-refused))))))

(deftest a-run-needs-a-rejected-write
  (are [expected ops] (= expected (verdict ops))
    :unknown []
    :unknown [(hold 1 0 [(write 1 2000 2)])]
    :unknown [paused [:info :look :none]]
    true [paused]))

(deftest delays-are-not-anomalies
  (are [ops] (true? (verdict (cons paused ops)))
    [(hold 3 3500 [(write 3501 2000 4) (write 4500 2000 5)])]
    ;; Valid: token 3 seems to be granted after token 4, but only because its holder was paused before it could report the
    ;; acquisition.
    [(hold 4 9000 [(write 9001 2000 5) (write 9500 2000 6)]) (hold 3 9100 [(write 9101 0 nil)])]
    [(hold 3 5000 [(write 5001 2000 nil :answered (nanos 9000))])]
    [(hold 3 5000 [(write 5001 2000 nil :type :info)])]
    [(hold 3 5000 [(write 5001 2000 4) (write 5100 0 nil :closed? true)])]
    [(hold 3 20000 [] :value {:last? true} :stalled (nanos 15000))]))

(deftest anomalies
  (are [expected ops] (= expected (verdict (cons paused ops)))
    #{:too-many-holders} [(hold 3 5000 [(write 5500 2000 5)]) (hold 4 5100 [(write 5600 2000 6)])]
    #{:late-writes} [(hold 3 5000 [(write 9000 0 6)]) (hold 4 8500 [(write 8501 2000 5)])]
    #{:token-decreased} [(hold 4 5000 [(write 5001 2000 6)]) (hold 3 6000 [(write 6001 2000 nil :type :info)])]
    #{:given-twice} [(hold 3 5000 [] :again (peek (hold 3 6000 [])))]
    #{:ended-early} [(hold 3 5000 [(write 5001 2000 4) (write 5100 0 nil)])]
    #{:ended-early :ended-unnoticed} [(hold 3 5000 [(write 5001 2000 nil)])]
    #{:revived} [(hold 3 5000 [(write 5001 0 4) (write 5100 2000 5)])]
    #{:alive-after-close} [(hold 3 5000 [(write 5001 2000 4 :closed? true)])]
    #{:unreported-loss} [(hold 3 5000 [] :unreported-loss? true)]
    #{:observer-went-back} [[:fail :hold {} {:observed [1 4 3]}]]
    #{:blocked} [(hold 3 20000 [] :value {:last? true} :stalled (nanos 1000))]
    #{:blocked} [[:fail :hold {:last? true} {:error :not_leader, :asked 0, :got 1}]]
    #{:never-back} [[:ok :look :none {:value [3]}]]
    #{:hangs} [[:info :hold {} {:error :silent}]]))
