(ns jepsen.balsa.long-fork-test
  "Tests the long-fork checker on small histories."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.histories :refer [in-turn together]]
            [jepsen.balsa.long-fork :as long-fork]))

(deftest verdicts
  (are [valid? records] (= valid? (:valid? (long-fork/check-long-fork {} records)))
    :unknown (in-turn)
    :unknown (in-turn [:ok :read [0 #{}]])
    true (together [:ok :write [0 1]] [:ok :write [0 2]] [:ok :read [0 #{1}]] [:ok :read-page [0 #{1 2}]])
    true (together [:ok :write [0 1]] [:ok :write [1 2]] [:ok :read [0 #{1}]] [:ok :read [1 #{2}]])
    true (in-turn [:info :write [0 1]] [:ok :write [0 2]] [:ok :read [0 #{2}]])
    ;; The invalid cases, in order: two reads see writes in opposite orders; the same anomaly occurs among other reads; a
    ;; read misses an acknowledged write.
    false (together [:ok :write [0 1]] [:ok :write [0 2]] [:ok :read [0 #{1}]] [:ok :read-page [0 #{2}]])
    false (together [:ok :read [0 #{1}]] [:ok :read [0 #{2 3}]] [:ok :read [0 #{1 2 3}]] [:ok :read [0 #{}]])
    false (in-turn [:ok :write [0 1]] [:ok :write [0 2]] [:ok :read [0 #{2}]])))
