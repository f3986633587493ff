(ns jepsen.balsa.lock-test
  "Tests the lock checker on small histories. Times are in milliseconds."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.histories :refer [in-turn]]
            [jepsen.balsa.lock :as lock]))

(defn- hold
  "Returns an operation with this fencing token that requested, acquired and released the lock at these times. Each
  write is a revision, or :fence_lost if it was rejected."
  [fence [asked got gave] & writes]
  [:ok :hold ["a" fence] {:me (str "p" fence), :asked (* 1000000 asked), :got (* 1000000 got), :gave (* 1000000 gave),
                          :writing (* 1000000 (dec gave)), :writes (vec writes)}])

(defn- who "Returns a query that reported this holder." [fence me] [:ok :who ["a" fence me]])

(defn- who-during
  "Returns a query for the holder that ran between these times."
  [fence asked got]
  (conj (who fence nil) {:asked (* 1000000 asked), :got (* 1000000 got)}))

(deftest verdicts
  (are [found ops] (= found (let [verdict (lock/check-locks {} (apply in-turn ops))]
                              (or (:valid? verdict) (set (filter (comp vector? verdict) (keys verdict))))))
    :unknown []
    :unknown [(hold 1 [0 1 9] 2) (hold 3 [10 11 19] 4)]
    :unknown [(hold 1 [0 1 3000] :fence_lost) (who-during nil 2500 2600)]
    true [(hold 1 [0 1 3000] 2 :fence_lost) (who-during 1 5 6) (hold 3 [1990 2500 2600] 4) (who 3 "p3") (who nil nil)]
    ;; Valid: a query that finds no holder may have been served before the lock was granted, or after the lease expired.
    true [(hold 1 [0 9 3000] :fence_lost) (who-during nil 8 20) (who-during 1 30 40) (who-during nil 50 2100)]
    #{:holder-denied} [(hold 1 [0 1 3000] :fence_lost) (who-during nil 5 6)]
    #{:holder-denied} [(hold 1 [0 1 3000] 2) (who-during nil 2500 2600)]
    #{:holder-denied} [(hold 3 [0 1 9] 4) (who-during 1 5 6)]
    #{:late-writes} [(hold 1 [0 1 3000] 2 5) (hold 3 [1990 2500 2600] 4)]
    ;; In the first case, two clients believe that they hold the lock simultaneously. In the second case, two grants have the
    ;; same fencing token.
    #{:held-by-two} [(hold 1 [0 1 900] 2) (hold 3 [10 500 600] 4)]
    #{:held-by-two} [(hold 1 [0 1 9] 2) (hold 1 [10 11 19] 4)]
    #{:gone-back} [(hold 1 [0 1 9] 2) (who 3 "p3") (who 1 "p1")]
    #{:another} [(hold 1 [0 1 9] 2) (who 1 "p7")]))
