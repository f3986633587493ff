(ns jepsen.balsa.checker-test
  "Tests the checkers of the run as a whole, and the merging of verdicts."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.history :as history]))

(deftest the-worst-verdict-counts
  (are [verdicts merged] (= merged (checker/merge-valid verdicts))
    [] :unknown
    [true true] true
    [true :unknown] :unknown
    [:unknown false true] false))

(defn- ops
  "Returns the records of n operations of one kind with this outcome."
  [f type n]
  (mapcat (fn [i] [{:index (* 2 i), :process 1, :type :invoke, :f f} {:index (inc (* 2 i)), :process 1, :type type, :f f}])
          (range n)))

(deftest a-run-that-did-little-is-unknown
  (are [history valid?] (= valid? (:valid? (checker/stats {} history)))
    [] :unknown
    (ops :read :ok 9) :unknown
    (ops :read :ok 10) true
    (concat (ops :read :ok 10) (ops :write :info 50)) :unknown))

(deftest the-reason-names-the-rare-operations
  (is (= "each type of operation needs 10 successes, but cas has 4, write has 0"
         (:why (checker/stats {} (concat (ops :read :ok 10) (ops :write :info 50) (ops :cas :ok 4)))))))

(deftest a-fault-must-be-shown
  (let [kill (fn [proof] [{:process :nemesis, :done? true, :f :kill, :value ["n1"], :proof proof}])
        verdict (fn [test history] (:valid? (checker/faults (merge {:faults {:kill [:kill :start]}} test) history)))]
    (is (= true (verdict {} (kill {"n1" :dead}))))
    (is (= :unknown (verdict {} (kill {}))))
    (is (= :unknown (verdict {} [])))
    (is (= :unknown (verdict {} (conj (kill {"n1" :dead}) {:process :nemesis, :done? true, :f :start, :error "no"}))))
    (is (= false (verdict {} (conj (kill {"n1" :dead}) {:process :nemesis, :done? true, :error "no", :anomaly? true}))))
    (is (= true (verdict {:faults {}} [])))))

(deftest calls-are-counted-without-probes
  (is (= {:total 3, :fail 0, :info 1}
         (:calls (checker/errors {} [{:process 1, :type :ok, :f :cas, :calls [{:type :ok} {:type :ok}]}
                                     {:process 2, :type :info, :f :write, :calls [{:type :info}]}
                                     {:process 3, :type :fail, :f :probe, :calls [{:type :fail}]}])))))

(deftest operations-that-never-ended-are-unknown
  (let [invocation {:index 0, :process 1, :type :invoke, :f :read}]
    (is (= [[:info invocation]] (map (juxt :type :invoked) (history/completions [invocation]))))))

(deftest a-history-is-complete-until-the-first-operation-under-way
  (let [record (fn [time process type] {:time time, :process process, :type type, :f :read})]
    (are [time history] (= time (history/complete-until history))
      0 []
      4 [(record 1 0 :invoke) (record 4 0 :ok)]
      2 [(record 1 0 :invoke) (record 2 1 :invoke) (record 3 2 :invoke) (record 4 0 :ok)])))
