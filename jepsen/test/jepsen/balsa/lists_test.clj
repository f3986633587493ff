(ns jepsen.balsa.lists-test
  "Tests the list checker on small histories."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.histories :refer [history in-turn together]]
            [jepsen.balsa.lists :as lists]))

(deftest single-steps
  (are [valid? records] (= valid? (:valid? (lists/check {} records)))
    :unknown (in-turn)
    true (in-turn [:ok :append ["x" 1]] [:ok :read ["x" [1]]])
    true (in-turn [:ok :append ["x" 1]] [:ok :append ["x" 2]] [:ok :read ["x" [1 2]]])
    true (in-turn [:info :append ["x" 1]] [:ok :read ["x" []]] [:ok :read ["x" [1]]])
    true (in-turn [:ok :read ["x" []]] [:ok :append ["x" 1]] [:ok :read ["x" [1]]])
    ;; Invalid, in order: a lost append, a stale read, reordered appends, a list that shrinks, two incompatible reads, an
    ;; element that was never appended, a duplicate element, and a rejected append that was applied.
    false (in-turn [:ok :append ["x" 1]] [:ok :append ["x" 2]] [:ok :read ["x" [1]]])
    false (in-turn [:ok :append ["x" 1]] [:ok :append ["x" 2]] [:ok :read ["x" [1]]] [:ok :read ["x" [1 2]]])
    false (in-turn [:ok :append ["x" 1]] [:ok :append ["x" 2]] [:ok :read ["x" [2 1]]])
    false (in-turn [:ok :append ["x" 1]] [:ok :read ["x" [1]]] [:ok :read ["x" []]])
    false (in-turn [:ok :append ["x" 1]] [:ok :append ["x" 2]] [:ok :read ["x" [1]]] [:ok :read ["x" [2]]])
    false (in-turn [:ok :read ["x" [1]]])
    false (in-turn [:ok :append ["x" 1]] [:ok :read ["x" [1 1]]])
    false (in-turn [:fail :append ["x" 1]] [:ok :read ["x" [1]]])))

(deftest operations-beside-each-other-may-come-in-any-order
  (is (true? (:valid? (lists/check {} (history [0 :invoke :append ["x" 1]]
                                               [1 :invoke :append ["x" 2]]
                                               [0 :ok :append ["x" 1]]
                                               [1 :ok :append ["x" 2]]
                                               [0 :invoke :read ["x" nil]]
                                               [0 :ok :read ["x" [2 1]]]))))))

(defn- verdict
  "Returns [anomaly cycle-length] if the history has a dependency cycle, :valid if it is valid, and otherwise the set of its
  other anomalies."
  [records]
  (let [{:keys [valid? anomaly cycle] :as found} (lists/check {} records)]
    (cond
      anomaly [anomaly (count cycle)]
      valid? :valid
      :else (set (keys (dissoc found :valid? :elements))))))

(deftest transactions
  (are [found records] (= found (verdict records))
    :valid (together [:ok :txn [[:append "x" 1] [:append "y" 1]]]
                     [:ok :txn [[:r "x" [1]] [:append "x" 2] [:r "x" [1 2]]]]
                     [:ok :txn [[:r "x" [1]] [:r "y" [1]]]])
    ["G0" 2] (together [:ok :txn [[:append "x" 1] [:append "y" 1]]]
                       [:ok :txn [[:append "x" 2] [:append "y" 2]]]
                       [:ok :txn [[:r "x" [1 2]] [:r "y" [2 1]]]])
    ["G1c" 2] (together [:ok :txn [[:append "x" 1] [:r "y" [2]]]]
                        [:ok :txn [[:append "y" 2] [:r "x" [1]]]])
    ["G-single" 2] (together [:ok :txn [[:append "x" 1] [:append "y" 1]]]
                             [:ok :txn [[:r "x" [1]] [:r "y" []]]])
    ["G2" 2] (together [:ok :txn [[:r "x" []] [:append "y" 1]]]
                       [:ok :txn [[:r "y" []] [:append "x" 1]]])
    ;; A transaction with an unknown outcome may take effect, but not partially.
    :valid (together [:info :txn [[:append "x" 1] [:append "y" 1]]]
                     [:ok :txn [[:r "x" [1]] [:r "y" [1]]]])
    ["G-single" 2] (together [:info :txn [[:append "x" 1] [:append "y" 1]]]
                             [:ok :txn [[:r "x" [1]] [:r "y" []]]])
    #{:G1a} (together [:fail :txn [[:append "x" 1]]]
                      [:ok :txn [[:r "x" [1]]]])
    #{:G1b} (together [:ok :txn [[:append "x" 1] [:append "x" 2]]]
                      [:ok :txn [[:r "x" [1]]]])
    #{:internal} (together [:ok :txn [[:r "x" []] [:append "x" 1] [:r "x" []]]])))

(deftest transactions-and-the-clock
  (are [found records] (= found (verdict records))
    ["G0-realtime" 2] (in-turn [:ok :txn [[:append "x" 1]]]
                               [:ok :txn [[:append "x" 2]]]
                               [:ok :txn [[:r "x" [2 1]]]])
    ["G1c-realtime" 2] (in-turn [:ok :txn [[:r "x" [1]]]]
                                [:ok :txn [[:append "x" 1]]])
    ["G-single-realtime" 2] (in-turn [:ok :txn [[:append "x" 1]]]
                                     [:ok :txn [[:r "x" []]]])
    ;; Call the transactions T1, T2 and T3. T1 does not see T2's append to x, so T1 precedes T2. T2 ends before T3 begins. T3
    ;; does not see T1's append to y, so T3 precedes T1, which closes the cycle.
    ["G2-realtime" 3] (history [0 :invoke :txn [[:r "x" nil] [:append "y" 1]]]
                               [1 :invoke :txn [[:append "x" 1]]]
                               [1 :ok :txn [[:append "x" 1]]]
                               [1 :invoke :txn [[:r "y" nil]]]
                               [1 :ok :txn [[:r "y" []]]]
                               [0 :ok :txn [[:r "x" []] [:append "y" 1]]])))

(deftest a-circle-is-shown-with-its-edges
  (is (= [[0 :rw] [1 :rw]]
         (map (juxt :process :then)
              (:cycle (lists/check {} (together [:ok :txn [[:r "x" []] [:append "y" 1]]]
                                                [:ok :txn [[:r "y" []] [:append "x" 1]]])))))))
