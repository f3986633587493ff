(ns jepsen.balsa.counterexample-test
  "Tests that an invalid history is reduced to a few responses that still contradict each other."
  (:require [clojure.test :refer [deftest is testing]]
            [jepsen.balsa.linearizable :as linearizable]
            [jepsen.balsa.linearizable-test :refer [call invalid]]))

(defn- answers
  "Returns the responses in the counterexample for these calls."
  [calls]
  (:answers (linearizable/counter-example calls)))

(deftest something-is-left-of-whatever-is-wrong
  (doseq [[what shorthand] invalid
          :let [calls (map call shorthand)]]
    (testing what
      (is (seq (answers calls)))
      (is (every? (set calls) (answers calls))))))

(defn- busy
  "Returns n sequential writes of a key, each followed by a read, starting at this time and revision."
  [key n time revision]
  (mapcat (fn [i]
            (let [changed (+ revision i), now (+ time (* 4 i))]
              [(call key [now (+ 1 now) [:put (str (mod i 3))] [changed (inc i) revision]])
               (call key [(+ 2 now) (+ 3 now) [:get] [changed (str (mod i 3)) (inc i) revision changed]])]))
          (range n)))

(deftest a-stale-read-and-what-it-did-not-see
  (let [stale (call "x" [900 901 [:get] [100 "0" 100 1 100]])
        calls (concat (busy "x" 150 0 1) (busy "y" 50 601 151) [stale] (busy "z" 50 1000 300))]
    (is (= 2 (count (answers calls))))
    (is (some #{stale} (answers calls)))))

(deftest a-write-that-took-place-twice
  (let [calls (concat (busy "x" 100 0 1) [(call "x" [900 901 [:get] [102 "0" 102 1 102]])])
        {:keys [answers other-writes]} (linearizable/counter-example calls)]
    (is (= 102 (:version (last answers))))
    (is (= 100 (+ other-writes (count (filter #(= :put (:f %)) answers)))))))

(deftest what-is-under-way-makes-nothing-wrong
  (let [[write read :as calls] [(call "x" [0 9 [:put "a"] [1 1 1]]) (call "x" [2 3 [:get] [1 "a" 1 1 1]])]
        wrong-later (conj calls (call "x" [10 11 [:get] [1 "b" 1 1 1]]))]
    (is (linearizable/wrong-already? [read] 5))
    (is (not (linearizable/wrong-already? [write read] 5)))
    (is (not (linearizable/wrong-already? wrong-later 9)))
    (is (linearizable/wrong-already? wrong-later 12))))

(deftest a-hundred-thousand-calls-are-judged
  (let [calls (mapcat #(busy (str "k" %) 100 (* 400 %) (inc (* 100 %))) (range 500))]
    (is (= {:valid? true, :checked-calls-and-probes 100000} (linearizable/check-calls calls)))))
