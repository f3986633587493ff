(ns jepsen.balsa.queue-test
  "Tests the queue checker on small histories. Keys are letters."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.histories :refer [in-turn]]
            [jepsen.balsa.queue :as queue]))

(defn- add "Returns an acknowledged add." [& added] [:ok :add (vec added)])
(defn- take-at "Returns a take at this revision." [revision & taken] [:ok :take (vec taken) {:revision revision}])
(defn- look "Returns a read of the queue that found these entries." [& left] [:ok :look (vec left)])

(deftest verdicts
  (are [found ops] (= found (let [verdict (queue/check-queue {} (apply in-turn ops))]
                              (or (:valid? verdict) (set (keys (dissoc verdict :valid? :added :taken :left))))))
    :unknown []
    :unknown [(add "a" 1) (look ["a" 1])]
    true [(add "a" 1) (add "b" 2) (take-at 3 "a" 1) (look ["b" 2])]
    ;; Valid: an add or a take with an unknown outcome may or may not take effect.
    true [(add "a" 1) [:info :add [nil 2]] (take-at 4 "a" 1) (look ["b" 2])]
    true [(add "a" 1) [:info :add [nil 2]] (take-at 4 "a" 1) (look)]
    true [(add "a" 1) (add "b" 2) (take-at 3 "a" 1) [:info :take ["b" 2]] (look)]
    true [(add "a" 1) (add "b" 2) (take-at 3 "a" 1) [:info :take ["b" 2]] (look ["b" 2]) (take-at 4 "b" 2)]
    #{:taken-twice} [(add "a" 1) (take-at 3 "a" 1) (take-at 4 "a" 1) (look)]
    #{:at-two-keys} [[:info :add [nil 1]] (take-at 3 "a" 1) (look ["b" 1])]
    #{:never-added} [(add "a" 1) (take-at 3 "a" 1) (take-at 4 "b" 2) (look)]
    #{:never-added} [(add "a" 1) [:fail :add [nil 2]] (take-at 3 "a" 1) (look ["b" 2])]
    #{:never-added :lost} [(add "a" 1) (add "b" 2) (take-at 3 "a" 1) (look ["c" 2])]
    #{:out-of-order} [(add "a" 1) (add "b" 2) (take-at 3 "b" 2) (take-at 4 "a" 1) (look)]
    #{:lost} [(add "a" 1) (add "b" 2) (take-at 3 "a" 1) (look)]
    #{:back-again} [(add "a" 1) (take-at 3 "a" 1) (look ["a" 1])]))
